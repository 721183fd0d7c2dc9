#include "explain/missing_input.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <memory>

#include "explain/object_text.h"
#include "scheduling/cache/gangs/membership.h"
#include "scheduling/volumes/storage_state.h"
#include "scheduling/volumes/volume_needs.h"
#include "shell/command.h"
#include "snapshot/claim_sources.h"
#include "snapshot/missing_devices.h"

namespace stowage::explain {
namespace {

using kubeapi::PersistentVolume;
using kubeapi::PersistentVolumeClaim;
using kubeapi::StorageClass;
using Effect = snapshot::MissingInput::Effect;

// Names the claim, its volume or its class if that object is absent but may exist in the cluster.
// Otherwise returns an empty string.
std::string unreadOfClaim(const snapshot::Snapshot& snapshot, const Symbol& ns, const Symbol& name,
                          bool may_be_partial) {
  const snapshot::ClusterObjects& objects = snapshot.objects;
  // An API server lists either all objects of a resource in a namespace or none. If any was read,
  // an absent one therefore does not exist.
  const bool refused = !snapshot.input.missing.empty();
  const auto claim = objects.find<PersistentVolumeClaim>(ns, name);
  if (claim == nullptr) {
    const bool none = std::ranges::none_of(objects.all<PersistentVolumeClaim>(),
                                           [&](const auto& each) { return each->meta.ns == ns; });
    const bool unread = may_be_partial || (refused && none);
    return unread ? "PersistentVolumeClaim " + name.str() : "";
  }
  if (!claim->volume_name.empty()) {
    if (objects.find<PersistentVolume>({}, claim->volume_name) != nullptr) return {};
    const bool unread = may_be_partial || (refused && objects.all<PersistentVolume>().empty());
    return unread ? "PersistentVolume " + claim->volume_name.str() : "";
  }
  const Symbol cls = scheduling::classOf(*claim);
  const bool unread =
      !cls.empty() && (may_be_partial || refused) && objects.all<StorageClass>().empty();
  return unread ? "StorageClass " + cls.str() : "";
}

// Returns why the node may have pods that were not read, or an empty string.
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

void addUnread(const SimulatedPod& simulated, const std::vector<std::string>& unread,
               const char* what, const std::string& command, Explanation& out) {
  const std::string objects = listed(unread);
  out.input->missing.push_back(
      {fmt::format("the input lacks {} of pod {}", objects, podName(*simulated.pod)),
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
      podName(*simulated.pod), objects, out.node.view());
  out.outcome = Outcome::kFitsNowhere;
  out.node = {};
  out.ranking.clear();
}

// Corrects the answer if PodGroups were not read. It would otherwise claim that the PodGroup does
// not exist.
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

SimulatedPod withoutUnreadClaims(const snapshot::Snapshot& snapshot, const kubeapi::PodPtr& pod,
                                 bool from_files) {
  // Only the snapshot of a running scheduler records arrivals, and such a file is complete.
  const bool may_be_partial = from_files && snapshot.memory.arrivals.empty();
  SimulatedPod simulated{pod, {}};
  auto copy = std::make_shared<kubeapi::Pod>(*pod);
  std::erase_if(copy->spec.volumes, [&](const kubeapi::PodVolume& volume) {
    if (!scheduling::isClaim(volume)) return false;
    std::string unread = unreadOfClaim(snapshot, pod->meta.ns,
                                       scheduling::claimNameOf(*pod, volume), may_be_partial);
    if (unread.empty()) return false;
    if (std::ranges::count(simulated.unread, unread) == 0)
      simulated.unread.push_back(std::move(unread));
    return true;
  });
  for (const auto& [resource, text] :
       snapshot::unreadForDevices(*pod, snapshot.objects, snapshot.input)) {
    // An unread template does not change the answer, because the scheduler waits for the claim in
    // any case.
    if (resource == snapshot::kClaimTemplates.plural) break;
    if (std::ranges::count(simulated.unread_devices, text) == 0)
      simulated.unread_devices.push_back(text);
    snapshot::dropResourceClaims(*copy);
  }
  if (!simulated.unread.empty() || !simulated.unread_devices.empty())
    simulated.pod = std::move(copy);
  return simulated;
}

void addCaveats(const snapshot::Snapshot& snapshot, const SimulatedPod& simulated,
                Explanation& out) {
  out.input = summaryOf(snapshot);
  addUnreadPodGroup(snapshot, *simulated.pod, out);
  if (!simulated.unread.empty())
    addUnread(simulated, simulated.unread, "claims and volumes",
              shell::kubectl("get pvc,pv,storageclasses -A -o json").savedAs("volumes.json").text(),
              out);
  if (!simulated.unread_devices.empty()) {
    addUnread(simulated, simulated.unread_devices, "claims and devices",
              snapshot::saveDevicesCommand(), out);
    // The proposals were tested without the pod's claims, so their nodes may have no devices.
    out.proposals.clear();
    out.autoscaler.reset();
  }
  if (out.outcome == Outcome::kFits || out.outcome == Outcome::kPreempts) {
    if (const std::string why = whyNodeMayBeFuller(snapshot, *simulated.pod, out.node);
        !why.empty())
      out.sentence += ", but this answer may be wrong: " + why;
    return;
  }
  for (const Proposal& proposal : out.proposals) {
    const std::string why = whyNodeMayBeFuller(snapshot, *simulated.pod, proposal.node);
    if (why.empty()) continue;
    out.notes.push_back(fmt::format("The proposed changes may not suffice: {}.", why));
    return;
  }
}

}  // namespace stowage::explain
