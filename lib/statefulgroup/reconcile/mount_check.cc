#include "statefulgroup/reconcile/mount_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "statefulgroup/plan/desired.h"
#include "statefulgroup/reconcile/claim_adoption.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/reconcile/member_inputs.h"
#include "statefulgroup/render/pod_json.h"

namespace stowage::statefulgroup {

namespace {

// How a container uses a volume. Later values give it more of the data.
enum class Use : std::uint8_t { kNone, kInInitContainer, kReads, kWrites };

struct Mount {
  std::string volume;
  std::map<std::string, Use> uses;  // Has all containers, by name.
  // The first container with the greatest use is taken for the service. The others are helpers,
  // such as an exporter, whose mounts neither matter nor replace the service's.
  std::string service;
  Use use = Use::kNone;
};

Use useOf(const Json& container, const std::string& volume, bool is_init) {
  Use most = Use::kNone;
  for (const char* kind : {"volumeMounts", "volumeDevices"}) {
    for (const Json& one : listOf(container, kind)) {
      if (textOf(one, "name") != volume) continue;
      if (is_init) return Use::kInInitContainer;
      const Json* read_only = memberOf(one, "readOnly");
      most =
          std::max(most, read_only != nullptr && *read_only == true ? Use::kReads : Use::kWrites);
    }
  }
  return most;
}

// Returns the pod's claims, by their names.
std::map<std::string, Mount> mountsOf(const Json& pod) {
  std::map<std::string, Mount> mounts;
  const Json* spec = memberOf(pod, "spec");
  if (spec == nullptr) return mounts;
  for (const Json& volume : listOf(*spec, "volumes")) {
    const Json* source = memberOf(volume, "persistentVolumeClaim");
    if (source == nullptr) continue;
    Mount& mount = mounts[textOf(*source, "claimName")];
    mount.volume = textOf(volume, "name");
    for (const bool is_init : {false, true}) {
      for (const Json& container : listOf(*spec, is_init ? "initContainers" : "containers")) {
        const Use use = mount.uses[textOf(container, "name")] =
            useOf(container, mount.volume, is_init);
        if (use <= mount.use) continue;
        mount.service = textOf(container, "name");
        mount.use = use;
      }
    }
  }
  return mounts;
}

// If the service's container is gone, it may have been renamed.
bool keepsData(const Mount& present, const Mount& next) {
  if (present.use <= Use::kInInitContainer) return next.use >= present.use;
  const auto same = next.uses.find(present.service);
  return same == next.uses.end() ? next.use >= present.use : same->second != Use::kNone;
}

// Returns the revision from which an unfinished rollout started. Its mounts are the ones to keep,
// so that such a rollout can be undone even if it has added a claim.
const Revision* establishedRevision(const GroupContext& context, const RevisionHistory& history) {
  const kubeapi::group::Status& status = context.group.status;
  if (const Revision* current = history.find(status.current_revision.view())) return current;
  std::set<std::string_view> used;
  for (const auto& served : status.served_revisions) used.insert(served.revision.view());
  for (const auto& pod : context.observed.pods) {
    if (pod->phase == "Running") used.insert(valueAt(pod->meta.labels, kRevisionLabel).view());
  }
  const auto oldest = std::ranges::find_if(
      history.revisions, [&](const Revision& one) { return used.contains(one.name()); });
  return oldest == history.revisions.end() ? nullptr : &*oldest;
}

// Members without a pod count too, because they will return to their claims.
std::set<Replica> membersWithData(const GroupContext& context) {
  std::set<Replica> members;
  for (const auto& claim : context.observed.claims) {
    if (const auto replica = replicaOfClaim(claim->meta)) members.insert(*replica);
  }
  // The caches do not show the claims of a StatefulSet until the group has adopted them.
  if (!context.names.sharded()) {
    for (const int ordinal : wantedOrdinals(context.group.spec, 0)) members.insert({0, ordinal});
  }
  return members;
}

bool mayUnmount(const kubeapi::StatefulGroup& group, const std::string& volume) {
  std::string listed = valueAt(group.meta.annotations, kUnmountAnnotation).str();
  std::ranges::replace(listed, ',', ' ');
  return (" " + listed + " ").find(" " + volume + " ") != std::string::npos;
}

}  // namespace

TemplateCheck checkMounts(const GroupContext& context, const RevisionHistory& history,
                          const Revision& next) {
  const Revision* established = establishedRevision(context, history);
  std::set<std::string_view> rendered;  // The pods that were created from a known revision.
  for (const auto& pod : context.observed.pods) {
    if (history.find(valueAt(pod->meta.labels, kRevisionLabel).view()) != nullptr)
      rendered.insert(pod->meta.name.view());
  }
  for (const Replica& replica : membersWithData(context)) {
    const auto pod_of = [&](const Revision& revision) {
      return podJson(inputsOf(context.observed, context.names, revision, replica, std::nullopt));
    };
    const std::string name = context.names.pod(replica);
    Json present = established != nullptr ? pod_of(*established) : Json();
    if (!rendered.contains(name)) {
      const Answer live = context.writes.get(Resource::kPods, name);
      if (readFailed(live))
        return {TemplateCheck::State::kUnknown,
                fmt::format("reading pod {}: {}", name, live.message)};
      if (live.ok()) present = parseJson(live.body).value_or(Json());
    }
    auto kept = mountsOf(pod_of(next));
    for (const auto& [claim, mount] : mountsOf(present)) {
      const bool is_shared = claim != context.names.claim(mount.volume, replica);
      if (is_shared || keepsData(mount, kept[claim]) || mayUnmount(context.group, mount.volume))
        continue;
      return {
          TemplateCheck::State::kRejected,
          fmt::format(
              "the next pod of {0} would not mount its claim {1} in container {4}, and would start "
              "without that data; keep a claim template named {2} and its volumeMounts "
              "or volumeDevices, or to drop the claim on purpose, add {2} to the "
              "group's annotation {3}",
              name, claim, mount.volume, kUnmountAnnotation, mount.service)};
    }
  }
  return {TemplateCheck::State::kValid, {}};
}

}  // namespace stowage::statefulgroup
