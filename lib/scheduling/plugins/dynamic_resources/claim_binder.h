// ClaimBinder: allocates and reserves the ResourceClaims of a pod, between the choice of its node
// and its Binding. Single-threaded.
//
//   reserve() ─► create the claim, or add the finalizer ─► hold ─► allocation and reservedFor ─►
//   hold
//                ─► binding conditions ─► the pod's extendedResourceClaimStatus ─► finished()
//
// Each write names the version that it saw, and the next step waits until the watch shows another.
// The watch is ordered, so by then it has shown all earlier allocations. The pod yields if one of
// them holds the same device: the API server does not check that. Pods that share a claim share its
// writes. If no pod is bound after all, the allocation is cleared. A late watch may still show it
// then, so every attempt needs a successful write of the status, even one that changes nothing.
// Texts: kube-scheduler plugins/dynamicresources, v1.37.3.
#pragma once

#include <deque>
#include <optional>
#include <unordered_map>

#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/binding_plugin.h"
#include "scheduling/plugins/dynamic_resources/competitors.h"
#include "scheduling/plugins/dynamic_resources/pending_claim.h"

namespace stowage::scheduling {

class ClaimBinder final : public BindingPlugin {
 public:
  explicit ClaimBinder(const BindingPluginEnvironment& environment);

  [[nodiscard]] std::string_view name() const override { return "DynamicResources"; }
  base::Status reserve(const PodOnNode& pod) override;
  void unreserve(const Symbol& pod, Unreserve why) override;
  void postFilter(const kubeapi::Pod& pod, bool frees) override;
  [[nodiscard]] PreBindWork preBindPreFlight(const Symbol& pod) const override;
  void preBind(const Symbol& pod) override;
  void postBind(const Symbol& pod) override;
  void written(const ObjectWriteAnswer& answer) override;
  void podRead(const PodRef& ref, const std::optional<kubeapi::PodPtr>& pod) override;
  void onOtherPod(const kubeapi::PodPtr& pod, bool waits) override {
    competitors_.update(pod, waits);
  }
  void onChange(const ResourceChange& change) override;
  void runTimers() override;
  [[nodiscard]] base::SteadyTime nextTimer() const override;

 private:
  enum class State : std::uint8_t { kReserved, kWaiting, kWritingStatus, kFinished };
  struct PendingPod {
    PodRef ref;
    Symbol node;
    std::string scheduler;
    State state = State::kReserved;
    std::vector<ClaimKey> claims;  // that for extended resources is the last
    std::vector<ClaimKey> unready;
    std::vector<kubeapi::ExtendedResourceMapping> mappings;
    bool writes_status = false;  // without mappings, to remove those of an earlier attempt
    std::uint64_t number = 0;    // of that write
    bool has_binding_conditions = false;
    base::Duration binding_timeout{};
    base::Duration yield_period{};
    base::SteadyTime due = base::SteadyTime::max();  // that timeout; once bound, the last check
  };

  // Pods: claim_binder.cc.
  void join(PendingPod& pod, const ClaimKey& key);
  void leave(const Symbol& uid, bool undo);
  void claimReady(const Symbol& uid, const ClaimKey& key);
  void writeStatus(PendingPod& pod);
  void finish(PendingPod& pod);
  bool rejectAll(std::vector<Symbol> pods, const std::string& error);
  void record(const PendingPod& pod, bool warning, const char* reason, std::string note) const;
  base::SteadyTime dueIn(base::Duration delay);

  // Claims: claim_binder_writes.cc.
  void enqueue(const ClaimKey& key, bool first);
  void begin(const ClaimKey& key);
  void run();
  void sync(const ClaimKey& key, PendingClaim& claim);
  void syncUsed(const ClaimKey& key, PendingClaim& claim, const kubeapi::ResourceClaim& object);
  void syncUnused(const ClaimKey& key, PendingClaim& claim, const kubeapi::ResourceClaim* object);
  bool readsLeavingPod(const ClaimKey& key, PendingClaim& claim,
                       const kubeapi::ResourceClaim& object);
  void write(const ClaimKey& key, PendingClaim& claim, ClaimWrite change);
  bool send(const ClaimKey& key, const PodRef& pod, ClaimWrite change);
  void claimWritten(const ObjectWriteAnswer& answer);

  // Other schedulers: claim_binder_guard.cc.
  [[nodiscard]] base::Duration jitterOf(const std::string& scheduler) const;
  bool holdsBeforeWrite(PendingClaim& claim);
  bool holdsBeforeBind(PendingClaim& claim);
  bool holdUntil(PendingClaim& claim, base::SteadyTime end);
  bool yieldsToOtherClaim(const ClaimKey& key, const PendingClaim& claim);
  void checkBound(const PendingPod& pod);

  const BindingPluginEnvironment environment_;
  DeviceState& devices_;
  Competitors competitors_;
  base::Counter& yielded_;
  base::Counter& bound_in_conflict_;
  std::unordered_map<Symbol, PendingPod> pods_;  // by uid
  std::unordered_map<ClaimKey, PendingClaim, ClaimKeyHash> claims_;
  std::unordered_map<Symbol, std::vector<ClaimKey>> reading_;  // by uid of the pod that is read
  std::deque<ClaimKey> queue_;                                 // claims to sync
  std::deque<PendingPod> bound_;                               // until their last check
  std::uint32_t yields_ = 0;                                   // in a row
  base::SteadyTime last_yield_{};
  bool running_ = false;  // the binding cycle calls back from within run()
  std::size_t unanswered_ = 0;
  std::uint64_t last_number_ = 0;
  std::optional<base::SteadyTime> paused_until_;  // the writer is full
  base::SteadyTime next_due_ = base::SteadyTime::max();
};

}  // namespace stowage::scheduling
