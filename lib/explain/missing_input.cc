#include "explain/missing_input.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "explain/object_text.h"
#include "scheduling/cache/gangs/membership.h"
#include "scheduling/volumes/storage_state.h"
#include "scheduling/volumes/volume_needs.h"
#include "snapshot/claim_sources.h"
#include "snapshot/missing_devices.h"

namespace stowage::explain {
namespace {

using kubeapi::PersistentVolume;
using kubeapi::PersistentVolumeClaim;
using kubeapi::StorageClass;
using Effect = snapshot::MissingInput::Effect;

// The object behind the claim that is absent, and may only be unread; empty: there is none.
std::string unreadOfClaim(const snapshot::Snapshot& snapshot, const Symbol& ns, const Symbol& name,
                          bool any_part) {
  const snapshot::ClusterObjects& objects = snapshot.objects;
  // An API server lists all objects of a resource in a namespace, or refuses.
  const bool refused = !snapshot.input.missing.empty();
  const auto claim = objects.find<PersistentVolumeClaim>(ns, name);
  if (claim == nullptr) {
    const bool none = std::ranges::none_of(objects.all<PersistentVolumeClaim>(),
                                           [&](const auto& each) { return each->meta.ns == ns; });
    const bool unread = any_part || (refused && none);
    return unread ? "PersistentVolumeClaim " + name.str() : "";
  }
  if (!claim->volume_name.empty()) {
    if (objects.find<PersistentVolume>({}, claim->volume_name) != nullptr) return {};
    const bool unread = any_part || (refused && objects.all<PersistentVolume>().empty());
    return unread ? "PersistentVolume " + claim->volume_name.str() : "";
  }
  const Symbol cls = scheduling::classOf(*claim);
  const bool unread = !cls.empty() && (any_part || refused) && objects.all<StorageClass>().empty();
  return unread ? "StorageClass " + cls.str() : "";
}

// Why pods that were not read may be on the node; empty: nothing says so.
std::string whyNodeMayBeFuller(const snapshot::Snapshot& snapshot, const kubeapi::Pod& pod,
                               const Symbol& node) {
  std::vector<std::string_view> reasons;
  for (const snapshot::MissingInput& each : snapshot.input.missing) {
    const bool named =
        each.effect == Effect::kKeepsNodes && std::ranges::count(each.nodes, node) > 0;
    if (named || each.effect == Effect::kNoAnswer) reasons.push_back(each.message);
  }
  const std::string taken = snapshot::asksForDevices(pod, snapshot.objects)
                                ? snapshot::whyDevicesMayBeTaken(snapshot)
                                : "";
  if (!taken.empty()) reasons.push_back(taken);
  return fmt::format("{}", fmt::join(reasons, "; "));
}

void addUnread(const JudgedPod& judged, const std::vector<std::string>& unread, const char* what,
               const char* command, Explanation& out) {
  const std::string objects = listed(unread);
  out.input->missing.push_back(
      {fmt::format("the input lacks {} of pod {}", objects, podName(*judged.pod)),
       Effect::kNote,
       {},
       command});
  const std::string advice = fmt::format("Save {} with: {}", what, command);
  if (out.outcome != Outcome::kFits) {
    out.notes.push_back(
        fmt::format("This answer leaves out {}, which the input lacks. {}", objects, advice));
    return;
  }
  out.notes.push_back(advice);
  out.sentence = fmt::format(
      "{} needs {}, which the input lacks, and which may or may not exist; apart from that, {} "
      "would take the pod",
      podName(*judged.pod), objects, out.node.view());
  out.outcome = Outcome::kFitsNowhere;
  out.node = {};
  out.ranking.clear();
}

// Without this, the answer would be that the PodGroup does not exist.
void addUnreadPodGroup(const snapshot::Snapshot& snapshot, const kubeapi::Pod& pod,
                       Explanation& out) {
  const auto key = scheduling::gangKeyOf(pod);
  if (!key || !out.gang || out.gang->min_count > 0 || out.outcome != Outcome::kFitsNowhere) return;
  for (const snapshot::MissingInput& each : snapshot.input.missing) {
    if (each.resource != scheduling::resourceOf(key->api)) continue;
    out.sentence =
        fmt::format("{} needs PodGroup {}, which the input lacks, and which may or may not exist",
                    podName(pod), key->name.view());
  }
}

}  // namespace

InputSummary summaryOf(const snapshot::Snapshot& snapshot) {
  return {snapshot.input.source, snapshot.objects.all<kubeapi::Node>().size(),
          snapshot.objects.all<kubeapi::Pod>().size(), snapshot.input.missing};
}

JudgedPod withoutUnreadClaims(const snapshot::Snapshot& snapshot, const kubeapi::PodPtr& pod,
                              bool from_files) {
  // Only the file of a running scheduler has arrivals, and it holds all that the scheduler knows.
  const bool any_part = from_files && snapshot.memory.arrivals.empty();
  JudgedPod judged{pod, {}};
  auto copy = std::make_shared<kubeapi::Pod>(*pod);
  std::erase_if(copy->spec.volumes, [&](const kubeapi::PodVolume& volume) {
    if (!scheduling::isClaim(volume)) return false;
    std::string unread =
        unreadOfClaim(snapshot, pod->meta.ns, scheduling::claimNameOf(*pod, volume), any_part);
    if (unread.empty()) return false;
    if (std::ranges::count(judged.unread, unread) == 0) judged.unread.push_back(std::move(unread));
    return true;
  });
  for (const auto& [resource, text] :
       snapshot::unreadForDevices(*pod, snapshot.objects, snapshot.input)) {
    // The scheduler waits for the claim, whether or not its template exists.
    if (resource == snapshot::kClaimTemplates.plural) break;
    if (std::ranges::count(judged.unread_devices, text) == 0) judged.unread_devices.push_back(text);
    snapshot::dropResourceClaims(*copy);
  }
  if (!judged.unread.empty() || !judged.unread_devices.empty()) judged.pod = std::move(copy);
  return judged;
}

void addCaveats(const snapshot::Snapshot& snapshot, const JudgedPod& judged, Explanation& out) {
  out.input = summaryOf(snapshot);
  addUnreadPodGroup(snapshot, *judged.pod, out);
  if (!judged.unread.empty())
    addUnread(judged, judged.unread, "claims and volumes",
              "kubectl get pvc,pv,storageclasses -A -o json > volumes.json", out);
  if (!judged.unread_devices.empty()) {
    addUnread(judged, judged.unread_devices, "claims and devices", snapshot::kSaveDevices, out);
    // They were tried on nodes that may have no devices at all.
    out.proposals.clear();
    out.autoscaler.reset();
  }
  if (out.outcome == Outcome::kFits || out.outcome == Outcome::kPreempts) {
    if (const std::string why = whyNodeMayBeFuller(snapshot, *judged.pod, out.node); !why.empty())
      out.sentence += ", but this answer may be wrong: " + why;
    return;
  }
  for (const Proposal& proposal : out.proposals) {
    const std::string why = whyNodeMayBeFuller(snapshot, *judged.pod, proposal.node);
    if (why.empty()) continue;
    out.notes.push_back(fmt::format("The proposed changes may not suffice: {}.", why));
    return;
  }
}

}  // namespace stowage::explain
