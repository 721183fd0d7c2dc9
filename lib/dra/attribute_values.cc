#include "dra/attribute_values.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace stowage::dra {

ValueId AttributeValues::idOf(const kubeapi::DeviceAttribute& attribute) {
  using enum kubeapi::DeviceAttribute::Type;
  if (attribute.type == kUnknown) return kNoValue;
  if (attribute.type != kList) return idOfItem({attribute.type, attribute.number, attribute.text});
  steps_ -= 2 * std::ssize(attribute.items);
  std::vector<ValueId> members;
  for (const auto& item : attribute.items) members.push_back(idOfItem(item));
  std::ranges::sort(members);
  members.erase(std::ranges::unique(members).begin(), members.end());
  return idOfSet(std::move(members));
}

std::span<const ValueId> AttributeValues::membersOf(ValueId id) {
  if (id == kNoValue) return {};
  steps_ -= std::ssize(members_[id - 1]) / 2;
  return members_[id - 1];
}

ValueId AttributeValues::idOfItem(kubeapi::DeviceAttribute::Item item) {
  if (item.type == kubeapi::DeviceAttribute::Type::kVersion && dialect_.ignores_build_of_versions)
    item.text = base::Symbol(item.text.view().substr(0, item.text.view().find('+')));
  const auto [entry, is_new] =
      items_.try_emplace({item.type, item.number, item.text}, members_.size() + 1);
  if (is_new) members_.push_back({entry->second});
  return entry->second;
}

ValueId AttributeValues::idOfSet(std::vector<ValueId> sorted_members) {
  if (sorted_members.size() < 2) return sorted_members.empty() ? kNoValue : sorted_members[0];
  const auto [entry, is_new] = lists_.try_emplace(std::move(sorted_members), members_.size() + 1);
  if (is_new) members_.push_back(entry->first);
  return entry->second;
}

ValueId AttributeValues::commonOfLists(ValueId a, ValueId b) {
  std::vector<ValueId> members;
  std::ranges::set_intersection(membersOf(a), membersOf(b), std::back_inserter(members));
  return idOfSet(std::move(members));
}

}  // namespace stowage::dra
