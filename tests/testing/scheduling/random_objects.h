// RandomObjects generates nodes and pods for randomised tests. It uses only a few names, labels and
// sizes, so that scheduling constraints often interact. The Rng must outlive it. Not thread safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/rng.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"

namespace stowage::testing {

class RandomObjects {
 public:
  static constexpr int kClaims = 6;  // Pods can refer to the claims c0, c1 and so on.

  // With `roomy` there are a few very large nodes, so that only volumes and inter-pod constraints
  // can make a pod unschedulable.
  explicit RandomObjects(base::Rng& rng, bool roomy = false) : rng_(rng), roomy_(roomy) {}

  std::string pick(const std::vector<std::string>& from) { return from[rng_.below(from.size())]; }
  std::string nodeName() { return "n" + std::to_string(rng_.below(roomy_ ? 3 : 8)); }
  NodeBuilder node(const std::string& name);
  PodBuilder pod(const std::string& name);

 private:
  void addRules(PodBuilder& pod, std::uint64_t rarity);

  base::Rng& rng_;
  const bool roomy_;
};

}  // namespace stowage::testing
