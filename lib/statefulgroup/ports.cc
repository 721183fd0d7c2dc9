#include "statefulgroup/ports.h"

#include <array>

namespace stowage::statefulgroup {

std::string_view pluralOf(Resource resource) {
  constexpr std::array<std::string_view, 11> kPlurals = {
      "statefulgroups",      "pods",          "persistentvolumeclaims",
      "persistentvolumes",   "services",      "poddisruptionbudgets",
      "controllerrevisions", "nodes",         "storageclasses",
      "statefulsets",        "resourcequotas"};
  return kPlurals.at(static_cast<std::size_t>(resource));
}

std::string_view text(HookVerb verb) {
  constexpr std::array<std::string_view, 6> kVerbs = {
      "switchover", "join", "leave", "pre-disruption", "post-restart", "remove-shard"};
  return kVerbs.at(static_cast<std::size_t>(verb));
}

}  // namespace stowage::statefulgroup
