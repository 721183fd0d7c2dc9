// When anything that a filter reads changes, an event must requeue the pods that the filter
// rejected. These tests check that lib/scheduling/plugins/README.md lists each filter's events
// correctly. They also check that easily overlooked changes requeue pods long before the periodic
// retry after five minutes.
#include <gtest/gtest.h>

#include <array>
#include <fstream>
#include <map>
#include <sstream>

#include "scheduling/framework/registry.h"
#include "testing/builders/storage_builder.h"
#include "testing/paths/checkout.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;

constexpr const char* kHost = "kubernetes.io/hostname";
constexpr const char* kZone = "topology.kubernetes.io/zone";
constexpr const char* kDriver = "csi.example.test";

// ---- the table in the README ----

using scheduling::ActionType;
using scheduling::EventResource;

constexpr std::array<std::string_view, scheduling::kEventResources> kResources = {
    "Node",          "AssignedPod",  "Namespace", "PersistentVolumeClaim", "PersistentVolume",
    "StorageClass",  "CSINode",      "CSIDriver", "CSIStorageCapacity",    "VolumeAttachment",
    "ResourceClaim", "ResourceSlice"};

const std::vector<std::pair<ActionType, std::string>>& actionNames() {
  using enum ActionType;
  static const std::vector<std::pair<ActionType, std::string>> names = {
      {kAdd, "Add"},
      {kUpdate, "Update"},
      {kUpdateNodeAllocatable, "UpdateNodeAllocatable"},
      {kUpdateNodeLabel, "UpdateNodeLabel"},
      {kUpdateNodeTaint, "UpdateNodeTaint"},
      {kUpdateNodeDeclaredFeature, "UpdateNodeDeclaredFeature"},
      {kUpdatePodLabel, "UpdatePodLabel"},
      {kUpdatePodScaleDown, "UpdatePodScaleDown"},
      {kUpdatePodDeletionTimestamp, "UpdatePodDeletionTimestamp"},
      {kUpdateVolumeZone, "UpdateVolumeZone"},
      {kUpdateVolumeLimit, "UpdateVolumeLimit"},
      {kUpdateMigratedPlugins, "UpdateMigratedPlugins"},
      {kDelete, "Delete"},
  };
  return names;
}

// Formats a set of events, for example as "Node: Add, UpdateNodeTaint; AssignedPod: Delete".
std::string namesOf(const scheduling::EventSet& events) {
  std::string text;
  for (std::size_t i = 0; i < kResources.size(); ++i) {
    const ActionType actions = events.of(static_cast<EventResource>(i));
    if (actions == ActionType::kNone) continue;
    ActionType named = ActionType::kNone;
    std::string list;
    for (const auto& [action, name] : actionNames()) {
      if (!scheduling::anyOf(actions, action)) continue;
      list += (list.empty() ? "" : ", ") + name;
      named |= action;
    }
    EXPECT_EQ(actions, named) << "an action without a name here";
    text += (text.empty() ? "" : "; ") + std::string(kResources[i]) + ": " + list;
  }
  return text;
}

// Reads the README's table, and maps each filter (first column) to its events (third column).
std::map<std::string, std::string> documented() {
  std::ifstream file(sourcePath("lib/scheduling/plugins/README.md"));
  std::map<std::string, std::string> rows;
  for (std::string line; std::getline(file, line);) {
    if (!line.starts_with("| ")) continue;
    std::vector<std::string> cells;
    std::istringstream cut(line);
    for (std::string cell; std::getline(cut, cell, '|');) cells.push_back(cell);
    const auto trimmed = [](const std::string& cell) {
      return cell.size() < 2 ? cell : cell.substr(1, cell.size() - 2);
    };
    if (cells.size() == 4 && trimmed(cells[1]) != "filter") {
      rows[trimmed(cells[1])] = trimmed(cells[3]);
    }
  }
  return rows;
}

TEST(FilterEvents, TheTableInTheReadmeMatchesTheFilters) {
  const scheduling::Profile profile = scheduling::defaultProfile("any");
  scheduling::ClusterCache cache;
  std::map<std::string, std::string> said;
  const scheduling::Handle handle{profile.args, cache, cache.features()};
  for (const scheduling::PluginDefinition& plugin : scheduling::knownPlugins()) {
    const std::string name(plugin.name);
    if (plugin.filter != nullptr) said[name] = namesOf(plugin.filter(handle)->events());
    if (plugin.inter_pod_filter != nullptr) {
      said[name] = namesOf(plugin.inter_pod_filter(handle)->events());
    }
  }
  EXPECT_EQ(documented(), said);
}

// ---- changes that are easily overlooked ----

struct Case {
  const char* what;
  std::function<void(SchedulerHarness&)> before;  // adds a pod "p" that fits on no node
  std::function<void(SchedulerHarness&)> change;  // makes "p" fit
};
void PrintTo(const Case& c, std::ostream* out) { *out << c.what; }

NodeBuilder roomy(std::string_view name) { return makeNode(name).cpu("4").memory("8Gi"); }

PodBuilder peer(std::string_view name) { return makePod(name).label("app", "x"); }

std::vector<Case> peerCases() {
  return {
      {"a peer of a spread constraint begins to terminate",
       [](SchedulerHarness& h) {
         h.add(roomy("a").zone("a"));
         h.add(roomy("full").zone("b").cpu("0"));
         h.add(peer("old").node("a"));
         h.add(peer("p").cpu("1").spread(1, kZone, "app=x"));
       },
       [](SchedulerHarness& h) { h.update(peer("old").node("a").terminating()); }},
      {"the last pod of a series is relabelled",
       [](SchedulerHarness& h) {
         h.add(roomy("a").label(kHost, "a"));
         h.add(roomy("full").label(kHost, "full").cpu("0"));
         h.add(peer("old").node("full"));
         h.add(peer("p").cpu("1").affinity("app=x", kHost));
       },
       [](SchedulerHarness& h) {
         h.update(makePod("old").label("app", "looked-at").node("full"));
       }},
      {"a pod has lost its label by the time that the watch shows it on its node",
       [](SchedulerHarness& h) {
         h.add(roomy("a").label(kHost, "a"));
         h.add(peer("old").cpu("1"));
         h.settle();
         h.add(makePod("p").cpu("1").antiAffinity("app=x", kHost));
       },
       [](SchedulerHarness& h) { h.update(makePod("old").cpu("1").node("a")); }},
      {"the namespace of a pod that is kept away from is gone",
       [](SchedulerHarness& h) {
         auto prod = std::make_shared<kubeapi::Namespace>();
         prod->meta.name = "prod";
         prod->meta.labels.set("team", "t");
         h.scheduler->handle(scheduling::ObjectChange<kubeapi::Namespace>{nullptr, prod});
         h.add(roomy("a").label(kHost, "a"));
         h.add(peer("old").ns("prod").node("a"));
         auto pod = makePod("p").antiAffinity("app=x", kHost);
         pod.edit().spec.affinity.pod_anti_affinity.required[0].namespace_selector =
             selector("team=t");
         h.add(pod);
       },
       [](SchedulerHarness& h) {
         auto prod = std::make_shared<kubeapi::Namespace>();
         prod->meta.name = "prod";
         h.scheduler->handle(scheduling::ObjectChange<kubeapi::Namespace>{prod, nullptr});
       }},
  };
}

// Adds a claim that is bound to a volume of the CSI driver.
void claim(SchedulerHarness& h, const std::string& name) {
  h.see(makeVolume("pv-" + name).csi(kDriver, "handle-" + name));
  h.see(makeClaim(name).boundTo("pv-" + name));
}

// Node "n" has reached its limit of one volume, and pod "p" needs another volume.
void fullOfVolumes(SchedulerHarness& h) {
  h.add(roomy("n"));
  h.see(makeCsiNode("n").driver(kDriver, 1));
  claim(h, "one");
  claim(h, "other");
  h.add(makePod("there").claim("one").node("n"));
  h.add(makePod("p").claim("other"));
}

std::vector<Case> volumeCases() {
  return {
      {"a node comes that has no CSINode", fullOfVolumes,
       [](SchedulerHarness& h) { h.add(roomy("new")); }},
      {"a node comes whose CSINode was seen first",
       [](SchedulerHarness& h) {
         fullOfVolumes(h);
         h.see(makeCsiNode("new").driver(kDriver, 1));
         h.settle();
       },
       [](SchedulerHarness& h) { h.add(roomy("new")); }},
      {"the CSINode is gone", fullOfVolumes,
       [](SchedulerHarness& h) { h.lose(makeCsiNode("n").driver(kDriver, 1)); }},
      {"the driver has no limit any more", fullOfVolumes,
       [](SchedulerHarness& h) { h.see(makeCsiNode("n").driver(kDriver)); }},
      {"the driver is not registered any more", fullOfVolumes,
       [](SchedulerHarness& h) { h.see(makeCsiNode("n")); }},
      {"the claim of a placed pod is gone", fullOfVolumes,
       [](SchedulerHarness& h) { h.lose(makeClaim("one").boundTo("pv-one")); }},
      {"a volume that was being bound for another pod is free again",
       [](SchedulerHarness& h) {
         h.add(roomy("n"));
         h.see(makeClass("local").waits().noProvisioner());
         h.see(makeVolume("pv").cls("local"));
         h.see(makeClaim("one").cls("local"));
         h.see(makeClaim("two").cls("local"));
         h.add(makePod("first").claim("one"));
         h.settle();
         h.add(makePod("p").claim("two"));
       },
       [](SchedulerHarness& h) {
         h.remove(makePod("first").claim("one"));
         h.settle();
         ASSERT_FALSE(h.volumes.writes.empty());
         EXPECT_EQ(h.volumes.writes.back().pod.name, base::Symbol("p"));
         // Simulate the API server's response and the volume controller's binding.
         const auto write = h.volumes.writes.back();
         h.scheduler->handle(scheduling::ObjectWriteAnswer{write, "", "2"});
         h.see(makeVolume("pv").cls("local").version("2").claimedBy("default", "two", "uid-two"));
         h.see(makeClaim("two").cls("local").version("3").boundTo("pv"));
       }},
  };
}

class ForgottenChange : public ::testing::TestWithParam<Case> {};

TEST_P(ForgottenChange, RequeuesAndPlacesThePendingPod) {
  SchedulerHarness h;
  GetParam().before(h);
  h.settle();
  ASSERT_EQ(h.boundTo("p"), "") << "it must not fit at first";
  h.advance(30s);  // lets every backoff expire
  ASSERT_EQ(h.settle(), 0);
  GetParam().change(h);
  h.settle();
  EXPECT_NE(h.boundTo("p"), "") << h.lastCondition();
}

INSTANTIATE_TEST_SUITE_P(Peers, ForgottenChange, ::testing::ValuesIn(peerCases()));
INSTANTIATE_TEST_SUITE_P(Volumes, ForgottenChange, ::testing::ValuesIn(volumeCases()));

}  // namespace
}  // namespace stowage::testing
