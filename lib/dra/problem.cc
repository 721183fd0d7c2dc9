#include "dra/problem.h"

#include <algorithm>

#include "dra/shares.h"

namespace stowage::dra {

Symbol Alternative::fullName() const {
  if (!request->first_available) return request->name;
  return request->name.str() + "/" + spec->name.str();
}

bool Alternative::isIn(const std::vector<Symbol>& names) const {
  return std::ranges::count(names, request->name) > 0 || std::ranges::count(names, fullName()) > 0;
}

std::string Alternative::where() const {
  const bool nested = request->first_available && spec != nullptr;
  return "claim " + claim->name + ", request " + (nested ? spec->name : request->name).str();
}

std::string whyMalformed(const Alternative& alternative) {
  if (alternative.spec == nullptr || alternative.spec->device_class.empty())
    return alternative.where() + ": missing device class name (unsupported request type?)";
  const kubeapi::DeviceSubRequest& spec = *alternative.spec;
  if (spec.has_derived_attributes)
    return alternative.where() + ": Stowage does not support derivedAttributes";
  for (std::size_t i = 0; i < spec.selectors.size(); ++i) {
    if (spec.selectors[i].expression.empty())
      return alternative.where() + ", selector #" + std::to_string(i) +
             ": CEL expression empty (unsupported selector type?)";
  }
  if (spec.allocation_mode.view() == "All") return {};
  if (spec.allocation_mode.view() != "ExactCount")
    return alternative.where() + ": unsupported count mode " + spec.allocation_mode.str();
  if (spec.count < 1) return alternative.where() + ": count must be greater than zero";
  return {};
}

std::string Problem::addClaim(const ClaimToAllocate& claim) {
  const std::size_t first_constraint = constraints.size();
  for (const auto& each : claim.spec->constraints) {
    const bool distinct = each.match_attribute.empty();
    constraints.push_back({distinct, distinct ? each.distinct_attribute : each.match_attribute});
  }
  std::size_t fewest = 0;
  std::size_t most = 0;
  for (const auto& request : claim.spec->requests) {
    const Alternative unnamed{&claim, &request};
    if (request.alternatives.empty()) return whyMalformed(unnamed);
    auto& alternatives = requests.emplace_back().alternatives;
    for (const auto& spec : request.alternatives) {
      alternatives.push_back({&claim, &request, &spec});
      Alternative& alternative = alternatives.back();
      on_node.steps -= 1 + std::ssize(spec.selectors);
      for (std::size_t i = 0; i < claim.spec->constraints.size(); ++i) {
        const auto& names = claim.spec->constraints[i].requests;
        on_node.steps -= 1 + std::ssize(names);
        if (names.empty() || alternative.isIn(names))
          alternative.constraints.push_back(first_constraint + i);
      }
      if (std::string error = prepare(alternative); !error.empty()) return error;
    }
    const auto [smallest, largest] =
        std::ranges::minmax_element(alternatives, {}, &Alternative::count);
    if (fewest + smallest->count > kDevicesOfClaim)
      return unnamed.where() + ": adding " + std::to_string(smallest->count) +
             " devices exceeds the claim limit of " + std::to_string(kDevicesOfClaim) + ", with " +
             std::to_string(fewest) + " already accounted for";
    fewest += smallest->count;
    most += std::min(largest->count, kDevicesOfClaim + 1);
    requests.back().may_exceed_limit = most > kDevicesOfClaim;
  }
  return whyMalformed(claim);
}

std::string whyMalformed(const ClaimToAllocate& claim) {
  const auto& constraints = claim.spec->constraints;
  for (std::size_t i = 0; i < constraints.size(); ++i) {
    if (constraints[i].match_attribute.empty() && constraints[i].distinct_attribute.empty())
      return "claim " + claim.name + ", constraint #" + std::to_string(i) +
             ": empty constraint (unsupported constraint type?)";
  }
  return {};
}

std::string Problem::prepare(Alternative& alternative) {
  if (std::string error = whyMalformed(alternative); !error.empty()) return error;
  const Symbol& name = alternative.spec->device_class;
  const auto found = on_node.state.classes.find(name);
  if (found == on_node.state.classes.end())
    return alternative.where() + ": could not retrieve device class " + name.str() +
           ": deviceclass.resource.k8s.io \"" + name.str() + "\" not found";
  alternative.device_class = found->second.get();
  alternative.all = alternative.spec->allocation_mode.view() == "All";
  if (alternative.all) return collectAll(alternative);
  alternative.count = static_cast<std::size_t>(alternative.spec->count);
  return {};
}

std::string Problem::collectAll(Alternative& alternative) {
  const auto unusable = std::ranges::find_if(
      on_node.pools, [](const NodePool& pool) { return pool.view->layout == nullptr; });
  for (; hasCandidate(alternative, alternative.count); ++alternative.count) {
    const Candidate& candidate = alternative.candidates[alternative.count];
    // Of two errors, kube-scheduler reports that of the earlier pool.
    if (unusable != on_node.pools.end() && candidate.device->pool > &*unusable) break;
    if (candidate.faulty) return describeFault(alternative, *candidate.device);
  }
  if (!alternative.constraints.empty()) alternative.unpredictable = true;
  if (unusable == on_node.pools.end()) return {};
  unusable_pool = true;
  const auto& [driver, name] = unusable->pool->key();
  return alternative.where() + ": asks for all devices, but resource pool " + driver.str() + "/" +
         name.str() + " is currently " +
         (unusable->view->health == PoolView::Health::kInvalid ? "invalid" : "being updated");
}

bool Problem::hasCandidate(Alternative& alternative, std::size_t index) {
  while (alternative.candidates.size() <= index) {
    if (alternative.scanned == on_node.devices.size() || --on_node.steps < 0) return false;
    NodeDevice& device = on_node.devices[alternative.scanned++];
    auto candidate = examine(alternative, device);
    if (!candidate) continue;
    if (candidate->faulty || device.pool->view->layout->has_negative_draws)
      alternative.unpredictable = true;
    alternative.candidates.push_back(*std::move(candidate));
  }
  return true;
}

// Returns nullopt if the device is not a candidate. With allocationMode All, unavailable devices
// remain candidates, because they must make the request fail.
std::optional<Candidate> Problem::examine(const Alternative& alternative, NodeDevice& device) {
  const kubeapi::DeviceSubRequest& request = *alternative.spec;
  if (!alternative.all && !request.admin_access && device.isHeld()) return std::nullopt;
  const Match match = on_node.match(device, *alternative.device_class, request);
  if (match == Match::kError) return Candidate{.device = &device, .faulty = true};
  if (match != Match::kYes || !on_node.isReachable(*device.listed->slice->object, device.spec()))
    return std::nullopt;

  const Dialect& dialect = on_node.state.dialect;
  Candidate candidate{.device = &device, .consumes = consumes(request, dialect)};
  if (device.shared || !request.capacity.empty()) {
    on_node.steps -= 2 * std::ssize(device.spec().capacity);
    auto share = shareOf(device.driver(), device.spec(), request, dialect);
    if (!share) return Candidate{.device = &device, .faulty = true};
    const bool ignores_holders =
        !candidate.consumes || (alternative.all && dialect.all_includes_full_devices);
    const Holders& holders = ignores_holders ? kNoHolders : *device.holders;
    if (!*share || !hasRoom(device.spec(), holders.consumed, **share)) return std::nullopt;
    if (device.shared && candidate.consumes) candidate.share = std::move(**share);
  }
  on_node.steps -= std::ssize(device.listed->taints) + 2 * std::ssize(alternative.constraints);
  const Symbol& alpha_field = device.alphaField();
  if (!alpha_field.empty() && alpha_error.empty())
    alpha_error = alternative.where() + ": device " + device.listed->id().text() + " uses " +
                  alpha_field.str() + ", which Stowage does not support";
  candidate.forbidden =
      !alpha_field.empty() || !device.isToleratedBy(request) || !on_node.supports(device);
  if (candidate.forbidden && !alternative.all) return std::nullopt;
  for (const std::size_t constraint : alternative.constraints)
    candidate.values.push_back(valueOf(device, constraints[constraint].attribute));
  return candidate;
}

ValueId Problem::valueOf(const NodeDevice& device, const Symbol& attribute) {
  using kubeapi::DeviceAttribute;
  const auto& attributes = device.spec().attributes;
  auto found = std::ranges::find(attributes, attribute, &DeviceAttribute::name);
  const std::string_view name = attribute.view();
  const std::size_t slash = name.find('/');
  if (found == attributes.end() && name.substr(0, slash) == device.driver().view())
    found = std::ranges::find(attributes, name.substr(slash + 1),
                              [](const DeviceAttribute& each) { return each.name.view(); });
  return found == attributes.end() ? kNoValue : values.idOf(*found);
}

bool Problem::allows(const Constraint& constraint, ValueId value) {
  if (value == kNoValue) return false;
  const auto overlaps = [&](ValueId other) { return values.common(other, value) != kNoValue; };
  if (constraint.distinct) return std::ranges::none_of(constraint.values, overlaps);
  return constraint.values.empty() || overlaps(constraint.values.back());
}

Obstacle Problem::obstacle(const Alternative& alternative, const Candidate& candidate) {
  const NodeDevice& device = *candidate.device;
  on_node.steps -= 1 + std::ssize(candidate.values) / 2;
  if (device.last_claim == alternative.claim) return Obstacle::kTaken;
  if (!alternative.spec->admin_access && (device.blocked > 0 || device.isHeld()))
    return Obstacle::kTaken;
  if (candidate.faulty) return Obstacle::kFault;
  bool allowed = true;
  for (std::size_t i = 0; allowed && i < candidate.values.size(); ++i)
    allowed = allows(constraints[alternative.constraints[i]], candidate.values[i]);
  // Skip the more expensive counter check. Only allocationMode All needs to know which check fails.
  if (!allowed && !alternative.all) return Obstacle::kConstraint;
  on_node.steps -= std::ssize(device.listed->draws) / 2 + std::ssize(candidate.share);
  if (candidate.forbidden || (candidate.consumes && !device.hasCounters()))
    return Obstacle::kUnavailable;
  if (!allowed) return Obstacle::kConstraint;
  if (device.shared && candidate.consumes &&
      !hasRoom(device.spec(), device.consumed(), candidate.share))
    return Obstacle::kCapacity;
  return Obstacle::kNone;
}

std::string Problem::describeFault(const Alternative& alternative, const NodeDevice& device) {
  std::string error = on_node.selectorError(device, alternative.device_class->selectors);
  if (!error.empty()) return "class " + alternative.spec->device_class.str() + ": " + error;
  error = on_node.selectorError(device, alternative.spec->selectors);
  if (!error.empty()) return "claim " + alternative.claim->name + ": " + error;
  const auto share =
      shareOf(device.driver(), device.spec(), *alternative.spec, on_node.state.dialect);
  return alternative.where() + ": checking capacity for device " +
         (alternative.all ? device.spec().name.str() : device.listed->id().text()) + ": " +
         (share ? "" : share.error().message());
}

bool Problem::blocks(const Alternative& alternative) const {
  return !alternative.spec->admin_access || on_node.state.dialect.admin_access_blocks_later_claims;
}

void Problem::pick(const Alternative& alternative, std::size_t index) {
  const Candidate& candidate = alternative.candidates[index];
  NodeDevice& device = *candidate.device;
  on_node.steps -= 1 + std::ssize(device.listed->draws) + std::ssize(candidate.share);
  picks.push_back({&alternative, index, device.last_claim});
  for (std::size_t i = 0; i < candidate.values.size(); ++i) {
    Constraint& constraint = constraints[alternative.constraints[i]];
    const ValueId value = candidate.values[i];
    const bool narrows = !constraint.distinct && !constraint.values.empty();
    constraint.values.push_back(narrows ? values.common(constraint.values.back(), value) : value);
  }
  if (candidate.consumes) device.take(candidate.share);
  if (device.shared) return;
  device.last_claim = alternative.claim;
  if (blocks(alternative)) ++device.blocked;
}

void Problem::unpick() {
  const auto [alternative, index, former_claim] = picks.back();
  picks.pop_back();
  const Candidate& candidate = alternative->candidates[index];
  NodeDevice& device = *candidate.device;
  for (const std::size_t each : alternative->constraints) constraints[each].values.pop_back();
  if (candidate.consumes) device.giveBack(candidate.share);
  device.last_claim = former_claim;
  if (!device.shared && blocks(*alternative)) --device.blocked;
}

}  // namespace stowage::dra
