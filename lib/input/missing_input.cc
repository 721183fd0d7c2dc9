#include "input/missing_input.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include "base/one_line.h"
#include "base/plural.h"
#include "input/read/object_kinds.h"
#include "input/unread_devices.h"
#include "scheduling/volumes/volume_needs.h"
#include "shell/command.h"
#include "simulation/gangs.h"

namespace stowage::input {
namespace {

// The optional resources, as "plural.group", in which the pod names an object that was not read.
std::vector<std::string_view> unreadResourcesOf(const kubeapi::Pod& pod,
                                                const snapshot::ClusterObjects& objects) {
  std::vector<std::string_view> resources;
  const auto group = scheduling::gangKeyOf(pod);
  if (group && group->api != scheduling::GangApi::kNone &&
      simulation::podGroupOf(objects, *group) == nullptr)
    resources.push_back(scheduling::resourceOf(group->api));
  return resources;
}

class GapFinder {
 public:
  GapFinder(const snapshot::ClusterObjects& objects, const ReadReport& report, Origin origin)
      : objects_(objects), report_(report), origin_(origin) {
    for (const kubeapi::PodPtr& pod : objects.all<kubeapi::Pod>()) ++pods_in_[pod->meta.ns.view()];
  }

  std::vector<snapshot::MissingInput> run() {
    unreadFiles();
    badObjects();
    refusedLists();
    if (origin_ == Origin::kFiles) {
      absentPods();
      absentReferences();
    }
    if (origin_ != Origin::kScheduler) {
      absentNodes();
      absentOptionalResources();
    }
    for (snapshot::MissingInput& gap : missingDevices(objects_, report_, origin_))
      found_.push_back(std::move(gap));
    oddKinds();
    std::ranges::stable_sort(found_, std::greater(), &snapshot::MissingInput::effect);
    return std::move(found_);
  }

 private:
  using Effect = snapshot::MissingInput::Effect;

  snapshot::MissingInput& add(const std::string& message, Effect effect = Effect::kNote) {
    constexpr std::size_t kLongestMessage = 600;
    return found_.emplace_back(
        snapshot::MissingInput{base::oneLine(message, kLongestMessage),
                               effect,
                               {},
                               origin_ == Origin::kFiles ? saveCommand() : ""});
  }

  [[nodiscard]] std::size_t listsOf(std::string_view kind) const {
    return static_cast<std::size_t>(std::ranges::count(report_.lists, kind, &ListRead::kind));
  }
  // Returns true if the input covers this kind. An empty list shows that the cluster has none.
  template <typename T>
  [[nodiscard]] bool wasSaved() const {
    return !objects_.all<T>().empty() ||
           listsOf(std::string(scheduling::watchedResource<T>().kind) + "List") > 0;
  }

  void unreadFiles() {
    if (const auto& files = report_.broken_files; !files.empty()) {
      add("pods, nodes or budgets may be missing: " + firstFewNames(files), Effect::kNoAnswer);
    }
    if (const auto& files = report_.foreign_files; !files.empty()) {
      add(fmt::format("skipped {} that cannot be read as objects{} {}",
                      base::counted(files.size(), "file"), files.size() == 1 ? ":" : ", such as",
                      files.front()))
          .command.clear();
    }
  }

  void badObjects() {
    if (report_.bad == 0) return;
    const bool grave = !report_.grave_problem.empty();
    const std::set<std::string>& nodes = report_.nodes_of_bad_pods;
    snapshot::MissingInput& gap = add(fmt::format(
        "{} cannot be read{}: {}", base::counted(report_.bad, "object"),
        nodes.empty() ? "" : ", with pods on " + firstFewNames({nodes.begin(), nodes.end()}),
        grave ? report_.grave_problem : report_.problems.front()));
    if (!nodes.empty()) gap.effect = Effect::kKeepsNodes;
    if (grave) gap.effect = Effect::kNoAnswer;
    for (const std::string& node : nodes) gap.nodes.emplace_back(node);
  }

  void refusedLists() {
    std::vector<std::string> refused = report_.refusals.everywhere;
    std::vector<std::string> partly = report_.refusals.elsewhere;
    const std::string budgets = scheduling::watchedResource<kubeapi::PodDisruptionBudget>().plural;
    if (std::erase(refused, budgets) + std::erase(partly, budgets) > 0) {
      add("the API server refuses to list " + budgets +
              " in all namespaces, and any of them may forbid an eviction; ask for this right",
          Effect::kNoAnswer);
    }
    std::vector<std::string> parts;
    if (!refused.empty()) parts.push_back(fmt::format("{}", fmt::join(refused, ", ")));
    if (!partly.empty()) {
      parts.push_back(fmt::format("{} outside namespace {}", fmt::join(partly, ", "),
                                  report_.refusals.own_namespace));
    }
    if (!parts.empty())
      add(fmt::format("the API server refuses to list {}", fmt::join(parts, "; and ")));
  }

  void lackNamespaces(const std::string& message) {
    add(message, Effect::kNoAnswer).only_other_namespaces = true;
  }

  void absentPods() {
    if (pods_in_.empty()) {
      if (report_.broken_files.empty()) {
        add(report_.bad == 0 ? "the files have no pods" : "the files have no pods that can be read",
            Effect::kNoAnswer);
      }
      return;
    }
    std::vector<std::string> names;
    for (const auto& each : pods_in_) names.emplace_back(each.first);
    std::ranges::sort(names);
    const std::string only =
        fmt::format("the files have only the pods of {} {}",
                    names.size() == 1 ? "namespace" : "the namespaces", firstFewNames(names));
    if (report_.insights_archive) {
      add("an Insights archive has only some of the pods of its cluster", Effect::kNoAnswer);
    } else if (report_.must_gather) {
      lackNamespaces("a must-gather has all nodes, but only the pods of some namespaces");
    } else if (isPartialDump()) {
      lackNamespaces(only + ": this is a cluster-info dump without --all-namespaces");
    } else if (const auto lacking = namespacesThatLackPods(); !lacking.empty()) {
      add(fmt::format("the files lack pods of namespace {}: controllers or budgets there count "
                      "more ready pods",
                      firstFewNames(lacking)),
          Effect::kNoAnswer);
    } else if (lacksSystemPods()) {
      lackNamespaces(only + ", although the nodes have the images of system pods");
    } else if (names.size() == 1 && listsOf("PodList") < 2) {
      const std::string& ns = names.front();
      const auto& nodes = objects_.all<kubeapi::Node>();
      if (lacksOtherNamespaces(ns)) {
        lackNamespaces(only + ": they seem to be saved without -A");
      } else if (!nodes.empty() && !nodes.front()->meta.resource_version.empty() &&
                 hasNothingOutside(ns) && (ns != "default" || !wasSaved<kubeapi::Namespace>())) {
        add(only + "; the answer assumes that there are no others");
      }
    }
  }

  [[nodiscard]] bool hasNothingOutside(std::string_view ns) const {
    bool nothing = true;
    scheduling::forEachWatchedResource([&]<typename T>(const scheduling::WatchedResource<T>&) {
      nothing = nothing && std::ranges::all_of(objects_.all<T>(), [&](const auto& object) {
                  return object->meta.ns.empty() || object->meta.ns.view() == ns;
                });
    });
    return nothing;
  }

  // Guesses whether only `ns` was saved. Without -A, kubectl still lists all nodes and namespaces.
  [[nodiscard]] bool lacksOtherNamespaces(std::string_view ns) const {
    if (!wasSaved<kubeapi::Namespace>()) return ns == "kube-system";
    const auto is_of_users = [&](const auto& other) {
      const std::string_view name = other->meta.name.view();
      return name != ns && name != "default" && !name.starts_with("kube-");
    };
    // Every cluster has the Service default/kubernetes.
    const bool lacks_service = ns != "default" && !objects_.all<kubeapi::Service>().empty() &&
                               objects_.find<kubeapi::Namespace>({}, "kube-system") != nullptr;
    return hasNothingOutside(ns) &&
           (lacks_service || std::ranges::any_of(objects_.all<kubeapi::Namespace>(), is_of_users));
  }

  // `cluster-info dump` writes a PodList for each namespace, by default for kube-system and the
  // current one. Every cluster has at least three, and kube-public has no pods.
  [[nodiscard]] bool isPartialDump() const {
    std::size_t lists = 0;
    std::size_t listed = 0;
    bool any_empty = false;
    std::set<std::string> folders;
    for (const ListRead& list : report_.lists) {
      if (list.kind != "PodList") continue;
      ++lists;
      listed += list.items;
      any_empty = any_empty || list.items == 0;
      const std::filesystem::path file = list.file;
      if (file.filename().string().starts_with("pods."))
        folders.insert(file.parent_path().filename());
    }
    const auto bound = std::ranges::count_if(
        objects_.all<kubeapi::Pod>(), [](const auto& pod) { return !pod->spec.node_name.empty(); });
    if (std::cmp_greater(bound, listed)) return false;  // other files add to the dump
    if (listsOf("ReplicationControllerList") > 0 && listsOf("EventList") > 0)
      return lists < 3 || !any_empty || (folders.size() > 1 && !folders.contains("kube-public"));
    // Without a dump's other lists, recognise it only by its two default namespaces.
    return lists == 2 && pods_in_.contains("kube-system") &&
           pods_in_.size() == (pods_in_.contains("default") ? 2 : 1);
  }

  [[nodiscard]] std::vector<std::string> namespacesThatLackPods() const {
    std::vector<std::string> lacking;
    for (const auto& [ns, counters] : report_.ready_pods) {
      // Deployments and budgets count the same pods as other controllers, so keep separate totals.
      std::size_t owned = 0;
      std::size_t deployed = 0;
      std::size_t budgeted = 0;
      for (const auto& [counter, ready] : counters) {
        if (counter.starts_with("PodDisruptionBudget/")) {
          budgeted = std::max(budgeted, ready);
        } else {
          (counter.starts_with("Deployment/") ? deployed : owned) += ready;
        }
      }
      const auto read = pods_in_.find(ns);
      // Pods come and go between two lists, so a small difference proves nothing.
      if (std::max({owned, deployed, budgeted}) > 2 * (read == pods_in_.end() ? 0 : read->second))
        lacking.push_back(ns);
    }
    return lacking;
  }

  // Detects system images without system pods. Handwritten or simulated nodes list no such images.
  [[nodiscard]] bool lacksSystemPods() const {
    const auto is_system = [](const auto& each) {
      return each.first == "kube-system" || each.first.starts_with("openshift-");
    };
    if (std::ranges::any_of(pods_in_, is_system)) return false;
    for (const kubeapi::NodePtr& node : objects_.all<kubeapi::Node>()) {
      for (const kubeapi::NodeImage& image : node->images) {
        for (const Symbol& name : image.names) {
          for (const char* word : {"kube-proxy", "coredns", "kube-dns", "openshift-release"}) {
            if (name.view().find(word) != std::string_view::npos) return true;
          }
        }
      }
    }
    return false;
  }

  [[nodiscard]] bool lacksVolume(const kubeapi::Pod& pod) const {
    // If claims and volumes were saved, a pending pod's missing one really does not exist.
    const bool runs = !pod.spec.node_name.empty();
    return std::ranges::any_of(pod.spec.volumes, [&](const kubeapi::PodVolume& volume) {
      const Symbol name = scheduling::claimNameOf(pod, volume);
      if (name.empty()) return false;
      const auto claim = objects_.find<kubeapi::PersistentVolumeClaim>(pod.meta.ns, name);
      if (claim == nullptr) return runs || !claims_saved_;
      return !claim->volume_name.empty() && (runs || !volumes_saved_) &&
             objects_.find<kubeapi::PersistentVolume>({}, claim->volume_name) == nullptr;
    });
  }

  [[nodiscard]] bool lacksController(const kubeapi::Pod& pod) const {
    return std::ranges::any_of(pod.meta.owners, [&](const kubeapi::OwnerReference& owner) {
      if (!owner.controller || owner.api_version.view() != "apps/v1") return false;
      if (owner.kind.view() == "ReplicaSet")
        return objects_.find<kubeapi::ReplicaSet>(pod.meta.ns, owner.name) == nullptr;
      return owner.kind.view() == "StatefulSet" &&
             objects_.find<kubeapi::StatefulSet>(pod.meta.ns, owner.name) == nullptr;
    });
  }

  // Volumes, controllers and budgets share one note, as a `cluster-info dump` lacks some of each.
  void absentReferences() {
    if (pods_in_.empty()) return;
    std::size_t running = 0;
    std::size_t waiting = 0;
    std::size_t uncontrolled = 0;
    for (const kubeapi::PodPtr& pod : objects_.all<kubeapi::Pod>()) {
      if (kubeapi::isTerminal(*pod)) continue;
      if (lacksVolume(*pod)) ++(pod->spec.node_name.empty() ? waiting : running);
      if (lacksController(*pod)) ++uncontrolled;
    }
    std::vector<std::string> parts;
    if (running > 0) {
      parts.push_back(fmt::format("the claims or volumes of {} (such pods keep their nodes)",
                                  base::counted(running, "running pod")));
    }
    if (waiting > 0) {
      parts.push_back(fmt::format("the claims or volumes of {} (these may exist)",
                                  base::counted(waiting, "waiting pod")));
    }
    if (uncontrolled > 0) {
      parts.push_back(
          fmt::format("the ReplicaSets or StatefulSets of {} (kube-scheduler spreads by them, and "
                      "their templates may name a node)",
                      base::counted(uncontrolled, "pod")));
    }
    // Every cluster has CSINodes. If they were saved, saveCommand() was used, which saves budgets.
    if (!wasSaved<kubeapi::PodDisruptionBudget>() && !wasSaved<kubeapi::CsiNode>())
      parts.emplace_back("PodDisruptionBudgets (the answer assumes that there are none)");
    if (!parts.empty())
      add(fmt::format("the files lack {}", fmt::join(parts, ", and "))).only_for_placing = true;
  }

  void absentOptionalResources() {
    const Refusals& refusals = report_.refusals;
    const bool of_files = origin_ == Origin::kFiles;
    std::map<std::string_view, std::size_t> users;
    for (const kubeapi::PodPtr& pod : objects_.all<kubeapi::Pod>()) {
      if (kubeapi::isTerminal(*pod)) continue;
      for (const std::string_view resource : unreadResourcesOf(*pod, objects_)) {
        const auto refused = refusals.if_used.find(std::string(resource));
        const bool listed = refused == refusals.if_used.end() ||
                            (refused->second && pod->meta.ns.view() == refusals.own_namespace);
        if (of_files || !listed) ++users[resource];
      }
    }
    for (const auto& [resource, pods] : users) {
      snapshot::MissingInput& gap = add(fmt::format(
          "{} the {} of {}", of_files ? "the files lack" : "the API server refuses to list",
          resource, base::counted(pods, "pod")));
      gap.only_for_placing = true;
      gap.resource = resource;
      if (of_files)
        gap.command = shell::kubectl("get")
                          .arg(resource)
                          .flag("-A -o json")
                          .savedAs(fmt::format("{}.json", resource))
                          .text();
    }
  }

  void absentNodes() {
    std::set<std::string> nodes;
    std::size_t pods = 0;
    for (const kubeapi::PodPtr& pod : objects_.all<kubeapi::Pod>()) {
      const Symbol& node = pod->spec.node_name;
      if (node.empty() || kubeapi::isTerminal(*pod) ||
          objects_.find<kubeapi::Node>({}, node) != nullptr)
        continue;
      nodes.insert(node.str());
      ++pods;
    }
    if (pods == 0) return;
    add(fmt::format("left out {} on {} missing from the input: {}", base::counted(pods, "pod"),
                    base::counted(nodes.size(), "node"),
                    firstFewNames({nodes.begin(), nodes.end()})));
  }

  void oddKinds() {
    std::vector<std::string> kinds;
    for (const auto& [written, taken] : report_.misspelt)
      kinds.push_back(fmt::format("\"{}\" as {}", written, taken));
    if (!kinds.empty())
      add("read misspelt kinds by their fields: " + firstFewNames(kinds)).command.clear();
    if (report_.without_kind > 0) {
      add(fmt::format("left out {} without a kind, first at {}",
                      base::counted(report_.without_kind, "object"), report_.first_without_kind));
    }
  }

  const snapshot::ClusterObjects& objects_;
  const ReadReport& report_;
  const Origin origin_;
  const bool claims_saved_ = wasSaved<kubeapi::PersistentVolumeClaim>();
  const bool volumes_saved_ = wasSaved<kubeapi::PersistentVolume>();
  std::unordered_map<std::string_view, std::size_t> pods_in_;  // by namespace
  std::vector<snapshot::MissingInput> found_;
};

}  // namespace

std::vector<snapshot::MissingInput> missingInput(const snapshot::ClusterObjects& objects,
                                                 const ReadReport& report, Origin origin) {
  return GapFinder(objects, report, origin).run();
}

std::string saveCommand() {
  std::string plurals = "nodes,pods";
  for (const KnownKind& each : knownKinds()) {
    // kubectl prints nothing if the cluster lacks one of the resources.
    if (each.need >= KnownKind::Need::kOptional && each.kind != "Node" && each.kind != "Pod")
      plurals.append(",").append(each.plural);
  }
  plurals += ",deployments,networkpolicies,horizontalpodautoscalers";
  return shell::kubectl("get").arg(plurals).flag("-A -o json").savedAs("cluster.json").text();
}

std::string firstFewNames(const std::vector<std::string>& names) {
  const auto shown = std::min<std::ptrdiff_t>(std::ssize(names), 3);
  const std::string first =
      fmt::format("{}", fmt::join(names.begin(), names.begin() + shown, ", "));
  return shown == std::ssize(names)
             ? first
             : fmt::format("{} and {} more", first, std::ssize(names) - shown);
}

}  // namespace stowage::input
