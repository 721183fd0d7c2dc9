// StatefulSets and groups with overlapping names are created, scaled, hibernated, deleted and
// restored at random. A group must never own, relabel, delete or mount a claim that belongs to
// another owner. The test tracks ownership itself: a claim belongs to its creator while the creator
// exists, and afterwards to the owner of the pod that uses the claim.
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/rng.h"
#include "testing/statefulgroup/group_harness.h"
#include "testing/statefulgroup/simulated_objects.h"
#include "testing/statefulgroup/simulated_statefulsets.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;

class OverlappingNames : public GroupHarness {
 public:
  explicit OverlappingNames(std::uint64_t seed) : rng_(seed) {
    reconciler_ =
        std::make_unique<statefulgroup::Reconciler>(view, cluster, hooks, events, clock, metrics);
    cluster.on_write = [this](const std::string& verb, const SimulatedCluster::Key& key,
                              const Json& body,
                              const SimulatedCluster& /*before*/) { judge(verb, key, body); };
  }

  void step() {
    change();
    look();
    for (int i = 0; i < 4; ++i) {
      for (const char* name : {"db", "db-0", "db-1", "shop"}) {
        group_ = name;
        group_uid_ = uidOfObject(Resource::kGroups, name);
        view.sync(cluster);
        reconciler_->reconcile(std::string("ns/") + name, {});
        look();
      }
      sets_.reconcile();
      look();
      kubelet();
      look();
    }
    clock.advance(std::chrono::seconds(31));
  }

  std::vector<std::string> violations;

 private:
  template <typename T>
  T any(const std::vector<T>& of) {
    return of[rng_.below(of.size())];
  }
  std::string uidOfObject(Resource resource, const std::string& name) {
    const Json* found = cluster.find(resource, name);
    return found == nullptr ? "" : textAt(*found, "/metadata/uid");
  }

  void putGroup(const std::string& name) {
    Json more = withClaims();
    more["persistentVolumeClaimRetentionPolicy"] = {
        {"whenDeleted", any<std::string>({"Delete", "Delete", "Retain"})},
        {"whenScaled", any<std::string>({"Delete", "Retain"})}};
    more["runPolicy"] = any<std::string>({"Running", "Running", "Hibernated"});
    more["terminationOrder"] = any<std::string>({"RoleAware", "Unordered"});
    more["consensus"] = {{"type", "None"}};
    if (name != "db") more["naming"] = "StatefulSet";
    cluster.putGroup(name, groupSpec(name == "db" ? 2 : 1, any<int>({1, 2}), more));
  }
  void orphanGroup(const std::string& name) {
    const std::string uid = uidOfObject(Resource::kGroups, name);
    if (uid.empty()) return;
    asAnotherClient([&] {
      orphanDependents(cluster, uid);
      cluster.patch({Resource::kGroups, "ns", name}, "", R"({"metadata":{"finalizers":null}})");
      cluster.remove({Resource::kGroups, "ns", name}, {});
    });
  }
  // Recreates deleted claims as a restore from a backup does: with their labels, but without their
  // old uid and owner references.
  void restoreClaims() {
    asAnotherClient([&] {
      for (const auto& [name, claim] : backup_) {
        const Json object = {
            {"metadata", {{"labels", claim["metadata"].value("labels", Json::object())}}}};
        cluster.create({Resource::kClaims, "ns", name}, object.dump(), statefulgroup::DryRun::kNo);
      }
    });
  }

  void change() {
    const std::string group = any<std::string>({"db", "db-0", "db-1", "shop"});
    const std::string set = any<std::string>({"db-0", "db-1", "shop"});
    switch (rng_.below(11)) {
      case 0:
      case 1:
      case 2:
        return putGroup(group);
      case 3:
        return cluster.deleteGroup(group);
      case 4:
        return orphanGroup(group);
      case 5:
      case 6:
        return sets_.put(set, any<int>({1, 2}));
      case 7:
        return sets_.put(set, 0);
      case 8:
        return sets_.remove(
            set, any<SimulatedStatefulSets::Cascade>({SimulatedStatefulSets::Cascade::kDelete,
                                                      SimulatedStatefulSets::Cascade::kOrphan}));
      case 9:
        for (const std::string& name : claims())
          backup_[name] = *cluster.find(Resource::kClaims, name);
        return;
      default:
        return restoreClaims();
    }
  }

  // Returns the uid of a new claim's creator. For a restored claim, that is the uid in its labels.
  std::string makerOf(const std::string& claim) {
    const auto made = made_.find(claim);
    if (made == made_.end())
      return textAt(*cluster.find(Resource::kClaims, claim),
                    "/metadata/labels/stowage.dev~1group-uid");
    const std::string maker = made->second;
    made_.erase(made);
    return maker;
  }

  bool exists(const std::string& uid) {
    if (uid.empty()) return false;
    for (const auto& [key, object] : cluster.objects()) {
      if (textAt(object, "/metadata/uid") == uid) return true;
    }
    return false;
  }
  // Returns the controller uids of the pods that mount the claim and have not failed. A pod without
  // a controller contributes "".
  std::set<std::string> usersOf(const std::string& claim) {
    std::set<std::string> users;
    for (const auto& [key, pod] : cluster.objects()) {
      if (key.first != Resource::kPods || textAt(pod, "/status/phase") == "Failed") continue;
      for (const Json& volume : pod["spec"].value("volumes", Json::array())) {
        if (textAt(volume, "/persistentVolumeClaim/claimName") == claim)
          users.insert(textAt(pod, "/metadata/ownerReferences/0/uid"));
      }
    }
    return users;
  }

  // Updates the record of ownership, and checks what the garbage collector deleted.
  void look() {
    std::set<std::string> there;
    for (const std::string& name : claims()) {
      const std::string uid = uidOfObject(Resource::kClaims, name);
      there.insert(uid);
      if (isTerminatingObject(*cluster.find(Resource::kClaims, name))) continue;
      names_[uid] = name;
      if (!holders_.contains(uid)) holders_[uid] = makerOf(name);
      std::string& holder = holders_[uid];
      const std::set<std::string> users = usersOf(name);
      if (!exists(holder) && users.size() == 1 && !users.begin()->empty()) holder = *users.begin();
    }
    for (auto entry = holders_.begin(); entry != holders_.end();) {
      if (there.contains(entry->first)) {
        ++entry;
        continue;
      }
      const bool with_its_group = !entry->second.empty() && !exists(entry->second);
      if (!with_its_group && !dropped_.contains(entry->first))
        violations.push_back("claim " + names_[entry->first] +
                             " was deleted with a group that had no right to it");
      entry = holders_.erase(entry);
    }
  }

  bool mayHave(const std::string& claim) {
    const Json* object = cluster.find(Resource::kClaims, claim);
    if (object == nullptr) return true;
    if (made_.contains(claim)) return made_[claim] == group_uid_;
    const std::string holder = holders_[textAt(*object, "/metadata/uid")];
    if (exists(holder)) return holder == group_uid_;
    const std::set<std::string> users = usersOf(claim);
    if (users == std::set<std::string>{group_uid_}) return true;
    const std::string set = claim.substr(5, claim.rfind('-') - 5);
    const std::string of = textAt(*object, "/metadata/labels/stowage.dev~1group");
    return users.empty() && cluster.find(Resource::kStatefulSets, set) == nullptr &&
           (of.empty() || of == group_ || cluster.find(Resource::kGroups, of) == nullptr);
  }

  void judge(const std::string& verb, const SimulatedCluster::Key& key, const Json& body) {
    const auto fail = [&](const std::string& claim) {
      violations.push_back(group_ + " has no right to claim " + claim + ": " + verb + " " +
                           key.second + " " + body.dump());
    };
    if (key.first == Resource::kPods && verb == "create") {
      for (const Json& volume : body["spec"].value("volumes", Json::array())) {
        const std::string claim = textAt(volume, "/persistentVolumeClaim/claimName");
        if (!claim.empty() && !mayHave(claim)) fail(claim);
      }
    }
    if (key.first != Resource::kClaims) return;
    const std::string uid = uidOfObject(Resource::kClaims, key.second);
    if (verb == "remove") {
      dropped_.insert(uid);
      if (!mayHave(key.second)) fail(key.second);
      return;
    }
    if (verb == "create") {
      made_[key.second] = group_uid_;
      return;
    }
    const Json labels = body["metadata"].value("labels", Json::object());
    const bool labelled = labels.contains("stowage.dev/group-uid");
    const bool adopts = labelled && labels["stowage.dev/group-uid"] == group_uid_;
    if (labelled && !adopts) holders_[uid] = "";  // the group released the claim
    const std::string owners = body["metadata"].value("ownerReferences", Json::array()).dump();
    if (!adopts && owners.find('"' + group_uid_ + '"') == std::string::npos) return;
    if (!mayHave(key.second)) fail(key.second);
    holders_[uid] = group_uid_;
  }

  base::Rng rng_;
  SimulatedStatefulSets sets_{cluster};
  std::unique_ptr<statefulgroup::Reconciler> reconciler_;
  std::string group_;  // the group that is being reconciled
  std::string group_uid_;
  std::map<std::string, Json> backup_;
  std::map<std::string, std::string> holders_;  // the rightful owner, by uid of the claim
  std::map<std::string, std::string> names_;
  std::map<std::string, std::string> made_;  // names of claims that a group has just created
  // The uids of claims that the operator deleted. judge() has already checked those deletions.
  std::set<std::string> dropped_;
};

TEST(OverlappingNames, NoGroupTakesAClaimThatBelongsToAnotherOwner) {
  constexpr std::uint64_t kLives = 20;
  constexpr int kSteps = 25;
  for (std::uint64_t seed = 1; seed <= kLives; ++seed) {
    OverlappingNames life(seed);
    for (int step = 0; step < kSteps; ++step) {
      life.step();
      ASSERT_EQ(life.violations, std::vector<std::string>()) << "seed " << seed << " step " << step;
    }
  }
}

}  // namespace
}  // namespace stowage::testing
