// Runs random scenarios (stories) in which two schedulers share devices. The checks use only the
// objects in the API server. STOWAGE_STORIES sets the number of stories, and STOWAGE_FIRST_STORY
// the first seed. A single story also prints its writes.
#include <gtest/gtest.h>

#include <cstdlib>

#include "base/rng.h"
#include "unit/scheduling/devices/device_world.h"

namespace stowage::testing::devices {
namespace {

constexpr int kNodeCores = 6;  // each pod requests one core
constexpr int kNodeGpus = 2;   // per driver
constexpr int kWholeGpu = 100;

using StoryCounts = std::map<std::string, double>;

// Describes the devices that one pod requests.
struct Wish {
  Symbol claim;              // empty if the pod requests an extended resource
  int gpus = 1;              // the number of GPUs
  int share = 0;             // if positive, the percentage of one shared GPU
  std::string partner = {};  // the other member of its gang
};

class DeviceStory : public World {
 public:
  DeviceStory(std::uint64_t seed, StoryCounts& counts) : rng_(seed), counts_(counts) {
    for (const auto& each : driverClasses()) publish(each);
    nodes_.resize(1 + rng_.below(nodes_.size()));
    for (const std::string& node : nodes_) {
      publish(makeNode(node).cpu(std::to_string(kNodeCores)).memory("8Gi").edit());
      publish(nvidiaGpus(node, kNodeGpus));
      publish(exampleGpus(node, kNodeGpus, true));
    }
    claims.put(newClaim("shared", deviceClaim({devicesOfClass(kNvidiaGpu)})));
    for (const char* name : {"one", "two"}) restart(name, 0);
  }

  // Runs the scenario. The scheduler that makes write number `fatal_write` (counted from 1) is
  // restarted after that write. Returns false if the scenario had fewer writes.
  bool play(std::size_t fatal_write = 0) {
    for (int i = 0; i < 600; ++i) {
      const std::string name = oneIn(2) ? "one" : "two";
      const std::size_t before = writes.size();
      step(name);
      if (before == writes.size()) continue;
      if (before < fatal_write && writes.size() >= fatal_write) restart(name, rng_.below(4));
      checkBoundPods();
    }
    const bool reached = writes.size() >= fatal_write;
    for (const auto& [name, each] : instances) each->claims_stall = each->pods_stall = false;
    // Stop before the periodic retry of all pending pods, which would hide a missed requeue.
    run(200s);
    checkRest();
    for (const auto& [name, each] : instances)
      counts_["yields"] +=
          each->metrics.value("stowage_scheduler_device_conflicts_total", "outcome=yielded");
    for (const std::string& verb : writes) ++counts_[verb];
    return reached;
  }

 private:
  using Use = std::map<std::string, std::int64_t>;  // usage by device, and used cores by node

  bool oneIn(std::uint64_t n) { return rng_.below(n) == 0; }
  Fate fate() { return oneIn(5) ? static_cast<Fate>(1 + rng_.below(3)) : Fate::kServed; }
  void restart(const std::string& name, std::size_t claims_behind) {
    HarnessOptions options;
    options.profile.scheduler_name = name;
    // A gang reserves capacity for the replacement of a deleted member. Keep that reservation
    // short, because this test creates no replacements.
    options.gangs.hold_timeout = 3s;
    if (prints) fmt::print("{} starts\n", name);
    start(options, claims_behind, rng_.below(5)).pods_stall = oneIn(2);
  }

  void step(const std::string& name) {
    Instance& each = *instances.at(name);
    if (oneIn(50)) addPods(name);
    if (oneIn(80) && !pods.all.empty())
      pods.erase(std::next(pods.all.begin(), static_cast<int>(rng_.below(pods.all.size())))->first);
    if (oneIn(each.claims_stall ? 20 : 80)) each.claims_stall = !each.claims_stall;
    if (oneIn(each.pods_stall ? 20 : 160)) each.pods_stall = !each.pods_stall;
    if (oneIn(12)) advance(oneIn(10) ? 31s : 2s);
    if (oneIn(5)) runController();
    if (oneIn(2)) showPod(each);
    if (oneIn(2)) showClaim(each);
    if (oneIn(2)) answer(each);
    if (oneIn(2)) each.scheduler->scheduleOne();
    auto& waiting = each.volumes.writes;
    if (!waiting.empty()) std::swap(waiting.front(), waiting[rng_.below(waiting.size())]);
    if (oneIn(3)) {
      serveWrite(each, fate());
    } else if (oneIn(3)) {
      serveBind(each, fate());
    } else if (oneIn(100)) {
      restart(name, rng_.below(4));
      ++counts_["crashes"];
    }
  }

  void addPods(const std::string& scheduler) {
    const std::string first = fmt::format("p{}", wishes_.size());
    const auto pod = [&](const auto& name) { return makePod(name).scheduler(scheduler).cpu("1"); };
    if (oneIn(4)) {
      const std::string second = first + "b";
      const bool extended = oneIn(2);
      addPod(inGang(pod(first), first, 2), {.claim = extended ? "" : first, .partner = second});
      addPod(inGang(pod(second), first, 2), {.claim = extended ? "" : second, .partner = first});
    } else if (oneIn(4)) {
      addPod(pod(first), {"shared"});
    } else if (oneIn(3)) {
      addPod(pod(first), {.claim = first, .share = 30 + static_cast<int>(rng_.below(50))});
    } else {
      addPod(pod(first), {oneIn(2) ? "" : first, oneIn(3) ? 2 : 1});
    }
  }
  void addPod(PodBuilder pod, const Wish& wish) {
    const Symbol name = pod.edit().meta.name;
    wishes_[name.str()] = wish;
    if (prints)
      fmt::print("{} of {}: claim '{}'\n", name.view(), pod.edit().spec.scheduler_name.view(),
                 wish.claim.view());
    if (wish.claim.empty())
      return pods.put(*pod.request("nvidia.com/gpu", std::to_string(wish.gpus)).build());
    const bool generated = wish.claim == name && oneIn(2);
    pods.put(*withClaim(pod, generated ? Symbol() : wish.claim).build());
    if (wish.claim != name) return;
    const auto request =
        wish.share > 0 ? exampleShare(wish.share) : devicesOfClass(kNvidiaGpu, wish.gpus);
    claims.put(newClaim(name, deviceClaim({request}), generated ? name : Symbol()));
    if (generated)
      pods.edit(name, [&](auto& made) { made.status.resource_claims = {{"entry-0", name, {}}}; });
  }

  Use checkBoundPods() {
    Use use;
    std::map<std::string, int> users;
    for (const auto& [name, pod] : pods.all) {
      const Symbol& node = pod->spec.node_name;
      if (node.empty()) continue;
      ++use[node.str()];
      const Wish& wish = wishes_.at(name);
      const auto claim =
          claims.find(wish.claim.empty() ? pod->status.extended_resource_claim : wish.claim);
      require(claim != nullptr &&
                  std::ranges::count(claim->reserved_for, pod->meta.uid,
                                     &kubeapi::ClaimConsumer::uid) == 1 &&
                  std::ssize(claim->allocation->devices) == wish.gpus,
              name + " is bound without its devices");
      const bool first_user = users[claim->meta.name.str()]++ == 0;
      for (const auto& device : claim->allocation->devices) {
        require(device.id.pool == node, name + " has a device of another node");
        if (first_user) use[device.id.text()] += wish.share > 0 ? wish.share : kWholeGpu;
        require(use[device.id.text()] <= kWholeGpu, device.id.text() + " is given twice");
      }
    }
    return use;
  }

  bool isBound(const Symbol& name) const {
    return pods.find(name) != nullptr && !pods.find(name)->spec.node_name.empty();
  }
  std::int64_t placesFor(const Wish& wish, Use& use) const {
    const auto claim = claims.find(wish.claim);
    std::int64_t places = 0;
    for (const std::string& node : nodes_) {
      std::int64_t free = 0;
      for (int i = 0; i < kNodeGpus; ++i) {
        const auto used =
            use[fmt::format("{}/{}/gpu-{}", wish.share > 0 ? kExampleGpu : kNvidiaGpu, node, i)];
        if (used + std::max(wish.share, 1) <= kWholeGpu) ++free;
      }
      if (claim != nullptr && claim->allocation != nullptr)
        free = claim->allocation->devices[0].id.pool.str() == node ? 1 : 0;
      places += std::clamp<std::int64_t>(kNodeCores - use[node], 0, free / wish.gpus);
    }
    return places;
  }
  void checkRest() {
    Use use = checkBoundPods();
    for (const auto& [name, claim] : claims.all) {
      require(claim->allocation == nullptr || !claim->reserved_for.empty(),
              name + " is allocated for no pod");
      for (const auto& pod : claim->reserved_for)
        require(isBound(pod.name), name + " stays reserved for " + pod.name.str());
    }
    for (const auto& [name, pod] : pods.all) {
      const Wish& wish = wishes_.at(name);
      const bool alone = wish.partner.empty() || isBound(wish.partner);
      if (isBound(name) || (!alone && pods.find(wish.partner) == nullptr)) continue;
      require(placesFor(wish, use) < (alone ? 1 : 2),
              name + " waits although it fits; the last condition: " +
                  instances.at(pod->spec.scheduler_name.str())->lastCondition());
      ++counts_["waiting"];
    }
  }

  base::Rng rng_;
  StoryCounts& counts_;
  std::vector<std::string> nodes_ = {"a", "b", "c"};
  std::map<std::string, Wish> wishes_;
};

std::uint64_t storySetting(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::stoull(text);
}

TEST(DeviceStories, InvariantsHoldInRandomScenarios) {
  const std::uint64_t first = storySetting("STOWAGE_FIRST_STORY", 1);
  const std::uint64_t stories = storySetting("STOWAGE_STORIES", 200);
  StoryCounts counts;
  for (std::uint64_t seed = first; seed < first + stories; ++seed) {
    DeviceStory story(seed, counts);
    story.prints = stories == 1;
    EXPECT_NO_THROW(story.play()) << "story " << seed;
  }
  for (const char* what : {"bind", "deallocate", "delete", "yields", "crashes", "waiting"}) {
    fmt::print("{}: {}\n", what, counts[what]);
    EXPECT_GE(counts[what], stories / 10) << "too few to show anything: " << what;
  }
}

TEST(DeviceStories, TwoGangsWithConflictingDevicesDoNotLivelock) {
  StoryCounts counts;
  for (const std::uint64_t seed : {438, 3255, 9441})
    EXPECT_NO_THROW(DeviceStory(seed, counts).play()) << "story " << seed;
}

TEST(DeviceStories, InvariantsHoldIfASchedulerCrashesAtAnyWrite) {
  StoryCounts counts;
  for (std::uint64_t seed = 1; seed <= storySetting("STOWAGE_STORIES", 200) / 100; ++seed) {
    bool killed = true;
    for (std::size_t write = 1; killed; ++write)
      ASSERT_NO_THROW(killed = DeviceStory(seed, counts).play(write))
          << "story " << seed << ", write " << write;
  }
}

}  // namespace
}  // namespace stowage::testing::devices
