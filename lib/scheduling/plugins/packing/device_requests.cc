#include "scheduling/plugins/packing/device_requests.h"

#include <algorithm>
#include <utility>

#include "scheduling/devices/pod_claims.h"
#include "scheduling/shapes/typical_amounts.h"

namespace stowage::scheduling {
namespace {

constexpr std::size_t kMaxKnownNeeds = 32;

}  // namespace

void DeviceRequests::update() {
  DeviceColumns& columns = cache_.deviceColumns();
  columns.catchUp();
  if (std::exchange(offer_changes_, columns.offerChanges()) == columns.offerChanges()) return;
  drivers_.clear();
  shared_ = nullptr;
  std::size_t most = 0;
  for (const auto& [driver, column] : columns.all()) {
    if (prices_.weightOf(deviceColumnOf(driver).view()) <= 0) continue;
    drivers_.push_back({driver, column->devices.resource()});
    if (column->sharing_nodes <= most) continue;
    most = column->sharing_nodes;
    shared_ = {column, &column->devices};
  }
}

// Sets result_ to `requests` without the extended resources that the node lacks, because a claim
// serves those.
void DeviceRequests::startWith(const placement::Requests& requests, placement::NodeIndex node) {
  result_ = requests;
  std::erase_if(result_.amounts, [&](const placement::Amount& amount) {
    return amount.resource >= placement::kFirstScalar &&
           cache_.state().allocatable(amount.resource, node) == 0;
  });
}

void DeviceRequests::add(const Symbol& driver, std::int64_t amount) {
  const auto counted = std::ranges::find(drivers_, driver, &Driver::name);
  if (counted == drivers_.end()) return;
  std::vector<placement::Amount>& all = result_.amounts;
  auto at = std::ranges::lower_bound(all, counted->column, {}, &placement::Amount::resource);
  if (at == all.end() || at->resource != counted->column) at = all.insert(at, {counted->column, 0});
  at->value += amount;
}

// A recent pod that was restored from a snapshot has no claims. It requests devices through
// resource names that consist of kDeviceColumnPrefix and the driver.
const placement::Requests& DeviceRequests::ofArrival(const Shape& shape) {
  result_ = shape.requests->amounts();
  const kubeapi::ResourceAmounts& typical = typicalAmountsOf(cache_, shape);
  std::erase_if(result_.amounts, [&](const placement::Amount& amount) {
    return std::ranges::none_of(typical, [&](const auto& each) {
      return each.first == cache_.state().resourceName(amount.resource);
    });
  });
  for (const auto& [name, amount] : typical) {
    if (isDeviceColumn(name.view()) && amount > 0)
      add(Symbol(name.view().substr(kDeviceColumnPrefix.size())), amount);
  }
  return result_;
}

const placement::Requests& DeviceRequests::ofRunning(const CachedPod& pod) {
  const placement::Requests& own = pod.requests->amounts();
  if (cache_.deviceColumns().usageOn(pod.node->index).empty()) return own;
  startWith(own, pod.node->index);
  const DeviceState& devices = cache_.devices();
  std::vector<ClaimKey> keys = claimsOf(devices, *pod.pod).keys;
  if (result_.amounts.size() < own.amounts.size() || !pod.requests->absent().empty()) {
    const kubeapi::ResourceClaimPtr extended = devices.extendedClaimOf(*pod.pod);
    keys.push_back(extended != nullptr ? keyOf(*extended) : extendedClaimKey(*pod.pod));
  }
  for (const ClaimKey& key : keys) {
    const CachedClaim& claim = devices.claim(key);
    if (claim.allocation() == nullptr) continue;
    const std::int64_t pods = std::max<std::int64_t>(
        claim.object == nullptr ? 0 : std::ssize(claim.object->reserved_for), 1);
    for (const auto& [driver, amount] :
         dra::takenBy(devices.inventory(), pod.node->name, {claim.allocation().get(), 1}))
      add(driver, std::max<std::int64_t>(amount / pods, 1));
  }
  return result_;
}

DeviceRequests::KnownNeeds& DeviceRequests::knownOf(const Shape& shape, const DeviceNeeds& needs) {
  auto& memo = shape.memo<std::weak_ptr<KnownNeeds>>();
  if (memo.expired()) {
    const auto found =
        std::ranges::find_if(known_, [&](const auto& known) { return known->needs == needs; });
    memo = found != known_.end()
               ? *found
               : known_.emplace_back(std::make_shared<KnownNeeds>(KnownNeeds{needs, {}}));
    if (known_.size() > kMaxKnownNeeds) known_.pop_front();
  }
  return *memo.lock();
}

DeviceRequests::OnNode DeviceRequests::allocate(const DeviceNeeds& needs,
                                                const kubeapi::Node& node) const {
  const dra::Inventory& inventory = cache_.devices().inventory();
  const auto allocations = allocationsForScore(cache_.devices(), needs, node);
  OnNode found;
  found.taken = dra::takenBy(inventory, node.meta.name, allocations);
  found.choice.blocked = dra::partitionsBlockedBy(inventory, node.meta.name, allocations);
  for (std::size_t i = 0; i < std::min(needs.unallocated.size(), allocations.size()); ++i) {
    for (const kubeapi::DeviceRequest& request : needs.unallocated[i].requests)
      found.choice.skipped += entriesSkipped(request, allocations[i]);
  }
  return found;
}

const placement::Requests& DeviceRequests::on(const Shape& shape, placement::NodeIndex node,
                                              placement::DeviceChoice& choice) {
  if (!shape.spec.devices) return shape.requests->amounts();
  KnownNeeds& known = knownOf(shape, *shape.spec.devices);
  known.nodes.resize(cache_.state().slots());
  OnNode& found = known.nodes[node];
  const std::uint64_t version = cache_.nodeAt(node).devices_version + cache_.devices().epoch();
  if (found.version != version) {
    found = allocate(known.needs, *cache_.nodeAt(node).node);
    found.version = version;
  }
  choice = found.choice;
  startWith(shape.requests->amounts(), node);
  for (const auto& [driver, amount] : found.taken) add(driver, amount);
  return result_;
}

}  // namespace stowage::scheduling
