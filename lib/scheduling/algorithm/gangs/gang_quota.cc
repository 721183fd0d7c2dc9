#include "scheduling/algorithm/gangs/gang_quota.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/one_line.h"

namespace stowage::scheduling {
namespace {

// A limit is at least the request, so the request counts against limits.cpu as well.
Symbol resourceOfQuota(std::string_view key) {
  for (const std::string_view prefix : {"requests.", "limits.", "count/"}) {
    if (key.starts_with(prefix)) return key.substr(prefix.size());
  }
  return key;
}

}  // namespace

Amounts stillToCome(const Gang& gang) {
  static const Symbol pods("pods");
  Amounts rest = minResourcesOf(gang);
  for (auto member = gang.members.begin(); member != gang.members.end() && !rest.empty(); ++member)
    subtract(rest, requestsOf(*member->second));
  auto count = static_cast<std::int64_t>(gang.spec.min_count);
  if (const auto* given = kubeapi::findResource(gang.spec.min_resources, pods))
    count = std::max(count, kubeapi::amountOf(pods, *given));
  count -= static_cast<std::int64_t>(gang.members.size() + gang.completed);
  if (count > 0) rest[pods] = count;
  return rest;
}

std::string whyOverQuota(const GangTable& table, const Symbol& ns, const Amounts& wanted,
                         const Amounts& promised) {
  for (const auto& [name, quota] : table.quotasIn(ns)) {
    for (const auto& [key, hard] : quota->hard) {
      const Symbol resource = resourceOfQuota(key.view());
      const std::int64_t amount = amountIn(wanted, resource);
      if (amount == 0) continue;
      const kubeapi::Quantity* used = kubeapi::findResource(quota->used, key);
      const std::int64_t left = kubeapi::amountOf(resource, hard) -
                                (used == nullptr ? 0 : kubeapi::amountOf(resource, *used));
      if (kubeapi::saturatingAdd(amount, amountIn(promised, resource)) <= left) continue;
      return fmt::format(
          "ResourceQuota {} has no room for {} more of {}{}", name.view(),
          quantityOf(resource, amount).toString(), base::oneLine(key.view(), 317),
          amount <= left ? " beside the pods of other gangs that are still to come" : "");
    }
  }
  return {};
}

}  // namespace stowage::scheduling
