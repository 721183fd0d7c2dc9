// InterPodAffinity: the filter and the score for pod affinity and anti-affinity. They apply the
// terms of the incoming pod, and the terms of placed pods that select it. Single-threaded; refers
// to the ClusterCache's PeerIndex, which outlives it. Source of the semantics and texts:
// kube-scheduler plugins/interpodaffinity/{filtering,scoring,plugin}.go, v1.36.3.
#pragma once

#include <memory>
#include <vector>

#include "config/object_reader.h"
#include "config/yaml_writer.h"
#include "scheduling/cache/peers/peer_index.h"
#include "scheduling/framework/inter_pod_plugin.h"

namespace stowage::scheduling {

struct InterPodAffinityArgs {
  // The weight that a placed pod's required affinity term adds to the score of pods that it
  // selects.
  std::int64_t hard_pod_affinity_weight = 1;  // 0 to 100
  // If true, pods without preferred terms of their own are not scored.
  bool ignore_preferred_terms_of_existing_pods = false;

  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
};

class InterPodAffinity final : public InterPodFilter {
 public:
  explicit InterPodAffinity(PeerIndex& peers) : peers_(peers) {}

  bool prepare(const kubeapi::Pod& pod, const Shape& shape) override;
  [[nodiscard]] placement::FilterResult check(placement::NodeIndex node,
                                              std::uint8_t rule) const override;
  [[nodiscard]] std::string_view reason(const placement::FilterResult& result) const override;
  [[nodiscard]] ReasonCode reasonCode(const placement::FilterResult& result) const override;
  [[nodiscard]] EventSet events() const override;
  [[nodiscard]] bool queueingHint(const kubeapi::Pod& pod,
                                  const ClusterEvent& event) const override;

 private:
  // What is known of the domains of one topology key.
  struct Key {
    Symbol name;
    const KeyDomains* domains = nullptr;  // Null if no node has the key.
    std::vector<std::uint8_t> flags;      // by domain
    bool needed = false;                  // a required affinity term names it
  };
  Key& keyOf(const Symbol& name);
  void mark(Key& key, const SparseCounts& counts, std::uint8_t flag) const;
  void prepareAffinity(const kubeapi::Pod& pod);
  void prepareAntiAffinity(const kubeapi::Pod& pod);

  PeerIndex& peers_;
  std::vector<Key> keys_;
  // How many of keys_ this attempt uses. The others are kept to reuse their memory.
  std::size_t used_ = 0;
  bool first_of_series_ = false;  // no pod matches yet, and the pod matches its own terms
};

class InterPodAffinityScore final : public InterPodScore {
 public:
  InterPodAffinityScore(PeerIndex& peers, const InterPodAffinityArgs& args)
      : peers_(peers), args_(args) {}

  bool prepare(const kubeapi::Pod& pod, const Shape& shape) override;
  void score(std::span<const placement::NodeIndex> feasible, std::span<std::int64_t> raw) override;
  void normalise(std::span<const placement::NodeIndex> feasible,
                 std::span<std::int64_t> values) override;

 private:
  struct Key {
    Symbol name;
    const KeyDomains* domains = nullptr;
    std::vector<std::int64_t> weights;  // by domain
  };
  void add(const Symbol& topology_key, const SparseCounts& counts, std::int64_t weight);
  void addOwn(const kubeapi::Pod& pod, const kubeapi::PodAffinityRules& rules, std::int64_t sign);

  PeerIndex& peers_;
  const InterPodAffinityArgs args_;
  std::vector<Key> keys_;
  std::size_t used_ = 0;
};

}  // namespace stowage::scheduling
