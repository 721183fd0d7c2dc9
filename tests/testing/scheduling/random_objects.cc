#include "testing/scheduling/random_objects.h"

namespace stowage::testing {

NodeBuilder RandomObjects::node(const std::string& name) {
  if (roomy_) {
    auto node = makeNode(name).cpu("1000").memory("1000Gi").pods("1000");
    return node.label("kubernetes.io/hostname", name).zone(pick({"a", "b"}));
  }
  auto node = makeNode(name).cpu(pick({"1", "2", "4", "8"})).memory(pick({"2Gi", "8Gi"}));
  node.pods(pick({"3", "10", "110"})).label("disk", pick({"ssd", "hdd"}));
  node.label("kubernetes.io/hostname", name);
  if (rng_.below(8) != 0) node.zone(pick({"a", "b", "c"}));
  if (rng_.below(4) == 0) node.allocatable("example.com/gpu", pick({"1", "4"}));
  if (rng_.below(5) == 0) node.taint("pool", pick({"a", "b"}));
  if (rng_.below(8) == 0) node.taint("soft", "x", kubeapi::TaintEffect::kPreferNoSchedule);
  if (rng_.below(8) == 0) node.unschedulable();
  if (rng_.below(2) == 0) {
    node.edit().declared_features = {"RestartAllContainersOnContainerExits"};
  }
  for (const char* image : {"app:1", "big:1", "db:latest"}) {
    if (rng_.below(3) == 0) {
      node.image(image, static_cast<std::int64_t>(rng_.below(4)) * 700'000'000);
    }
  }
  return node;
}

PodBuilder RandomObjects::pod(const std::string& name) {
  if (roomy_) {
    auto pod = makePod(name).cpu("100m").label("app", pick({"x", "y", "z"}));
    addRules(pod, 4);
    return pod;
  }
  auto pod = makePod(name).cpu(pick({"100m", "500m", "1", "3", "9"}));
  if (rng_.below(2) == 0) pod.memory(pick({"100Mi", "1Gi", "4Gi"}));
  if (rng_.below(6) == 0) pod.request("example.com/gpu", pick({"1", "2"}));
  if (rng_.below(20) == 0) pod.memory("9223372036854775807");
  if (rng_.below(5) == 0) pod.nodeSelector("disk", pick({"ssd", "hdd", "tape"}));
  if (rng_.below(5) == 0) pod.tolerate("pool", pick({"a", "b"}));
  if (rng_.below(8) == 0) pod.hostPort(static_cast<int>(80 + rng_.below(2)));
  if (rng_.below(10) == 0) pod.requireNodeName(nodeName());
  if (rng_.below(10) == 0) pod.edit().spec.containers[0].restarts_all = true;
  if (rng_.below(10) == 0) pod.podLevel("cpu", pick({"1", "3"}));
  pod.image(pick({"app:1", "big:1", "db", "none:3"}));
  if (rng_.below(6) == 0) {
    pod.preferNode(10, "disk", kubeapi::SelectorOperator::kIn, {"ssd"});
  }
  pod.priority(static_cast<int>(rng_.below(3)));
  pod.label("app", pick({"x", "y", "z"}));
  addRules(pod, 10);
  return pod;
}

// Adds affinity, anti-affinity, spread constraints and claims, each with a probability of at least
// 1 / `rarity`.
void RandomObjects::addRules(PodBuilder& pod, std::uint64_t rarity) {
  const auto app = [&] { return "app=" + pick({"x", "y", "z"}); };
  const auto key = [&] { return pick({"kubernetes.io/hostname", "topology.kubernetes.io/zone"}); };
  if (rng_.below(rarity) == 0) pod.affinity(app(), key());
  if (rng_.below(rarity) == 0) pod.antiAffinity(app(), key());
  if (rng_.below(rarity * 3 / 5) == 0) {
    pod.spread(static_cast<int>(1 + rng_.below(2)), key(), app(), rng_.below(4) != 0);
  }
  if (rng_.below(rarity / 2) == 0) pod.claim("c" + std::to_string(rng_.below(kClaims)));
}

}  // namespace stowage::testing
