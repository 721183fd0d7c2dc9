#include "statefulgroup/reconcile/claim_rights.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "kubeapi/decode.h"
#include "kubeapi/owners.h"
#include "statefulgroup/json_value.h"
#include "statefulgroup/labels.h"
#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/plan/shard_view.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

namespace {

tl::unexpected<base::Status> unknown(const std::string& what, const Answer& answer) {
  return base::fail(answer.code, fmt::format("{}: {}", what, answer.message));
}

bool makesClaims(const std::string& statefulset, std::string_view claim_template) {
  const auto object = parseJson(statefulset);
  const Json* spec = object ? memberOf(*object, "spec") : nullptr;
  const Json* templates = spec != nullptr ? memberOf(*spec, "volumeClaimTemplates") : nullptr;
  if (templates == nullptr || !templates->is_array()) return false;
  return std::any_of(templates->begin(), templates->end(), [&](const Json& one) {
    const Json* meta = memberOf(one, "metadata");
    return meta != nullptr && textOf(*meta, "name") == claim_template;
  });
}

}  // namespace

base::Result<std::string> ClaimRights::holderOf(const kubeapi::PersistentVolumeClaim& claim) {
  auto holder = ownerOf(claim);
  if (holder && holder->empty()) holder = statefulSetOf(claim.meta.name.view());
  if (holder && holder->empty()) holder = podUsing(claim.meta.name);
  return holder;
}

// A group inherits the claims of an earlier group with the same name.
base::Result<std::string> ClaimRights::ownerOf(const kubeapi::PersistentVolumeClaim& claim) {
  if (const Symbol* group = claim.meta.labels.find(kGroupLabel)) {
    auto holder = groupNamed(*group);
    if (!holder || !holder->empty()) return holder;
  }
  for (const auto& owner : claim.meta.owners) {
    if (owner.kind != "StatefulGroup") return owner.kind.str() + "/" + owner.name.str();
    auto holder = groupNamed(owner.name);
    if (!holder || !holder->empty()) return holder;
  }
  return std::string();
}

base::Result<std::string> ClaimRights::groupNamed(const Symbol& name) {
  if (name == group_.meta.name) return std::string();
  const Answer answer = api_.get(Resource::kGroups, name.str());
  if (answer.code == base::Code::kNotFound) return std::string();
  if (!answer.ok()) return unknown("reading StatefulGroup " + name.str(), answer);
  return "StatefulGroup/" + name.str();
}

// The name is ambiguous: "data-my-shop-0" fits StatefulSet my-shop with the template data, and
// StatefulSet shop with the template data-my.
base::Result<std::string> ClaimRights::statefulSetOf(std::string_view claim) {
  const std::size_t ordinal = claim.rfind('-');
  if (ordinal == std::string_view::npos || ordinal + 1 == claim.size() ||
      claim.find_first_not_of("0123456789", ordinal + 1) != std::string_view::npos)
    return std::string();
  const std::string_view names = claim.substr(0, ordinal);
  for (std::size_t dash = names.find('-'); dash != std::string_view::npos;
       dash = names.find('-', dash + 1)) {
    const std::string name(names.substr(dash + 1));
    // Skip splits that give no valid name, as in "data--shop".
    if (dash == 0 || name.empty() || name.front() == '-') continue;
    const Answer answer = api_.get(Resource::kStatefulSets, name);
    if (answer.code == base::Code::kNotFound) continue;
    if (!answer.ok()) return unknown("reading StatefulSet " + name, answer);
    if (makesClaims(answer.body, names.substr(0, dash))) return "StatefulSet/" + name;
  }
  return std::string();
}

base::Result<std::string> ClaimRights::podUsing(const Symbol& claim) {
  if (!pods_) {
    if (const base::Status listed = listPods(); !listed.ok()) return base::fail(listed);
  }
  const auto found = pods_->find(claim);
  return found == pods_->end() ? std::string() : found->second;
}

base::Status ClaimRights::listPods() {
  std::map<Symbol, std::string> users;
  kubeapi::Decoder<kubeapi::MemberPod> decoder;
  std::string next;
  do {
    const Answer answer = api_.list(Resource::kPods, next);
    if (!answer.ok()) return {answer.code, "listing pods: " + answer.message};
    auto page = decoder.list(answer.body);
    if (!page) return page.error();
    for (const auto& pod : page->items) {
      if (kubeapi::isTerminal(*pod) || isOwnedBy(pod->meta, group_)) continue;
      const std::string owner =
          kubeapi::controllerOf(pod->meta) == nullptr ? "" : " of " + ownerText(pod->meta);
      for (const auto& volume : pod->claims)
        users.emplace(volume.claim, "pod " + pod->meta.name.str() + owner);
    }
    next = page->meta.continue_token;
  } while (!next.empty());
  pods_ = std::move(users);
  return {};
}

}  // namespace stowage::statefulgroup
