// ClaimBinder allocates and reserves the ResourceClaims of a pod, between the choice of its node
// and its Binding. Single-threaded. After reserve(), it takes these steps:
// 1. Create the claim, or add the finalizer.
// 2. Wait if another scheduler may be allocating the same devices.
// 3. Write the allocation and reservedFor, and wait for other schedulers again.
// 4. Wait for the binding conditions.
// 5. Write the pod's extendedResourceClaimStatus, and call finished().
// Each write carries the last seen resourceVersion, and the next step waits until the watch shows a
// new one. The watch is ordered, so by then it has shown all earlier allocations. If one of them
// holds the same device, the pod yields (gives up its allocation), because the API server does not
// check that. Pods that share a claim share its writes.
// If no pod is bound after all, the allocation is cleared. A lagging watch may still show it, so
// every attempt needs a successful write of the status, even one that changes nothing.
// Source of the messages: kube-scheduler plugins/dynamicresources, v1.37.3.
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
    std::vector<ClaimKey> claims;  // The claim for extended resources, if any, comes last.
    std::vector<ClaimKey> unready;
    std::vector<kubeapi::ExtendedResourceMapping> mappings;
    // Whether the pod's status must be written. Empty `mappings` remove those of an earlier
    // attempt.
    bool writes_status = false;
    std::uint64_t number = 0;  // The sequence number of the status write.
    bool has_binding_conditions = false;
    base::Duration binding_timeout{};
    base::Duration yield_period{};
    // When binding_timeout expires. After the bind, when to check for device conflicts a last time.
    base::SteadyTime due = base::SteadyTime::max();
  };

  // These methods track pods (claim_binder.cc).
  void join(PendingPod& pod, const ClaimKey& key);
  void leave(const Symbol& uid, bool undo);
  void claimReady(const Symbol& uid, const ClaimKey& key);
  void writeStatus(PendingPod& pod);
  void finish(PendingPod& pod);
  bool rejectAll(std::vector<Symbol> pods, const std::string& error);
  void record(const PendingPod& pod, bool warning, const char* reason, std::string note) const;
  base::SteadyTime dueIn(base::Duration delay);

  // These methods write claims (claim_binder_writes.cc).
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

  // These methods guard against other schedulers (claim_binder_guard.cc).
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
  // The claims that wait for a pod to be read from the API server, by the pod's UID.
  std::unordered_map<Symbol, std::vector<ClaimKey>> reading_;
  std::deque<ClaimKey> queue_;    // claims to sync
  std::deque<PendingPod> bound_;  // Bound pods that await their last check for conflicts.
  std::uint32_t yields_ = 0;      // The number of consecutive yields.
  base::SteadyTime last_yield_{};
  bool running_ = false;  // Prevents re-entering run() when the binding cycle calls back.
  std::size_t unanswered_ = 0;
  std::uint64_t last_number_ = 0;
  std::optional<base::SteadyTime> paused_until_;  // Set while the writer's queue is full.
  base::SteadyTime next_due_ = base::SteadyTime::max();
};

}  // namespace stowage::scheduling
