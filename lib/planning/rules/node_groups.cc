#include "planning/rules/node_groups.h"

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/text.h"
#include "conventions/node_labels.h"

namespace stowage::planning {
namespace {

constexpr std::size_t kMaxLabelValueLength = 63;

// Returns the names that a pool label may have on the nodes of a group with this short name.
std::vector<std::string_view> poolNamesIn(std::string_view name) {
  constexpr auto kAbsent = std::string_view::npos;
  constexpr std::string_view kEks = "eks-";
  constexpr std::string_view kEksctl = "-nodegroup-";
  constexpr std::size_t kUuidSuffix = 37;
  std::vector names = {name};
  // A managed node group of EKS is named eks-POOL-UUID.
  if (name.starts_with(kEks) && name.size() > kEks.size() + kUuidSuffix)
    names.push_back(name.substr(kEks.size(), name.size() - kEks.size() - kUuidSuffix));
  // A group of eksctl is named eksctl-CLUSTER-nodegroup-POOL-NodeGroup-ID.
  if (const std::size_t at = name.find(kEksctl); name.starts_with("eksctl-") && at != kAbsent) {
    const std::string_view rest = name.substr(at + kEksctl.size());
    names.push_back(rest.substr(0, rest.rfind(kEksctl)));
  }
  // kOps names a group POOL.CLUSTER, or Z-POOL-CLUSTER with the zone's letter on Google Cloud.
  names.push_back(name.substr(0, name.find('.')));
  if (name.find('-') == 1) {
    const std::string_view rest = name.substr(2, kMaxLabelValueLength + 1);
    for (std::size_t end = rest.find('-'); end != kAbsent; end = rest.find('-', end + 1))
      names.push_back(rest.substr(0, end));
  }
  return names;
}

// Other labels can equal a group's name by chance, as "spot" or "linux" do.
bool isPoolLabel(std::string_view key) {
  const std::string lower = base::lowerCase(key);
  return lower.find("pool") != std::string::npos || lower.find("group") != std::string::npos;
}

class NodeGroupIndex {
 public:
  explicit NodeGroupIndex(const snapshot::AutoscalerStatus& status) {
    constexpr std::string_view kGkeSuffix = "-grp";
    for (std::size_t group = 0; group < status.groups.size(); ++group) {
      std::string name = base::lowerCase(shortGroupName(status.groups[group].name));
      for (const std::string_view pool : poolNamesIn(name)) add(by_pool_, pool, group);
      if (name.ends_with(kGkeSuffix)) name.resize(name.size() - kGkeSuffix.size());
      add(by_prefix_, name, group);
    }
  }

  [[nodiscard]] std::optional<std::size_t> groupOf(const kubeapi::Node& node) const {
    // The platform's own label goes first, because several groups may share one of the user's.
    if (const auto group = find(by_pool_, conventions::poolOf(node))) return group;
    if (const auto group = groupByName(node.meta.name.view())) return group;
    for (const auto& [key, value] : node.meta.labels) {
      if (!isPoolLabel(key.view())) continue;
      if (const auto group = find(by_pool_, value.view())) return group;
    }
    return std::nullopt;
  }

 private:
  // A key that several groups share has no value.
  using Index = std::map<std::string, std::optional<std::size_t>>;

  static void add(Index& index, std::string_view key, std::size_t group) {
    if (key.empty()) return;
    auto& known = index.try_emplace(std::string(key), group).first->second;
    if (known != group) known.reset();
  }

  static std::optional<std::size_t> find(const Index& index, std::string_view key) {
    const auto found = index.find(base::lowerCase(key));
    return found == index.end() ? std::nullopt : found->second;
  }

  // The longest prefix wins, so that "workers" does not get the nodes of "workers-large".
  [[nodiscard]] std::optional<std::size_t> groupByName(std::string_view name) const {
    // Azure appends six digits of base 36 to the name of the scale set, without a hyphen.
    constexpr std::size_t kAzureDigits = 6;
    if (name.size() > kAzureDigits && name[name.size() - kAzureDigits] == '0') {
      if (const auto group = find(by_prefix_, name.substr(0, name.size() - kAzureDigits)))
        return group;
    }
    while (name.find('-') != std::string_view::npos) {
      name = name.substr(0, name.rfind('-'));
      if (const auto group = find(by_prefix_, name)) return group;
    }
    return std::nullopt;
  }

  Index by_pool_;
  Index by_prefix_;
};

}  // namespace

std::string_view shortGroupName(std::string_view name) { return name.substr(name.rfind('/') + 1); }

std::vector<std::vector<kubeapi::NodePtr>> nodesOfGroups(
    const snapshot::AutoscalerStatus& status, const std::vector<kubeapi::NodePtr>& nodes) {
  const NodeGroupIndex index(status);
  std::vector<std::vector<kubeapi::NodePtr>> members(status.groups.size());
  std::vector<kubeapi::NodePtr> others;
  for (const kubeapi::NodePtr& node : nodes) {
    if (conventions::isOfKarpenter(*node) || conventions::isVirtual(*node)) continue;
    if (const auto group = index.groupOf(*node)) {
      members[*group].push_back(node);
    } else if (!conventions::isControlPlane(*node)) {
      others.push_back(node);
    }
  }
  // The nodes of a self-managed Auto Scaling group show nothing of its name.
  std::vector<std::size_t> unmatched;
  for (std::size_t group = 0; group < members.size(); ++group) {
    if (members[group].empty() && status.groups[group].registered > 0) unmatched.push_back(group);
  }
  if (unmatched.size() == 1 && status.groups[unmatched.front()].registered == others.size())
    members[unmatched.front()] = std::move(others);
  return members;
}

}  // namespace stowage::planning
