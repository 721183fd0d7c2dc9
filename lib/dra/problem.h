// Problem: the claims of a pod as one list of requests, each with the devices of the node that
// could serve it, and the devices that are picked so far. It lives for one call of allocate().
#pragma once

#include "dra/attribute_values.h"
#include "dra/node_devices.h"

namespace stowage::dra {

inline constexpr std::size_t kDevicesOfClaim = 32;

struct Constraint {
  bool distinct = false;
  Symbol attribute;
  // One value for each picked device. For matchAttribute, each is the intersection of the values so
  // far.
  std::vector<ValueId> values = {};
};

struct Candidate {
  NodeDevice* device = nullptr;
  // Evaluating a selector or the capacity gave an error. The allocation fails only if the search
  // reaches this candidate.
  bool faulty = false;
  // A taint, an unsupported alpha field or a missing node feature rules the device out.
  bool forbidden = false;
  bool consumes = true;              // Picking it takes counters and capacity.
  kubeapi::ResourceList share = {};  // The capacity that a pick takes from a shared device.
  // The device's attribute value for each constraint of the alternative.
  std::vector<ValueId> values = {};
};

struct Alternative {
  const ClaimToAllocate* claim = nullptr;
  const kubeapi::DeviceRequest* request = nullptr;
  const kubeapi::DeviceSubRequest* spec = nullptr;
  const kubeapi::DeviceClass* device_class = nullptr;
  bool all = false;
  std::size_t count = 0;
  std::vector<std::size_t> constraints = {};  // Indexes into Problem::constraints.
  // The candidates among the first `scanned` devices of the node.
  std::vector<Candidate> candidates = {};
  std::size_t scanned = 0;
  // Trying the alternative can give an error or free up counters, so the search must not prune it.
  bool unpredictable = false;
  // For each of its constraints: how many candidates have each value. Counted when first needed.
  std::vector<std::map<ValueId, std::size_t>> with_value = {};

  // "request" or "request/alternative".
  [[nodiscard]] Symbol fullName() const;
  // Whether `names`, the request list of a constraint or config, has this alternative or its
  // request.
  [[nodiscard]] bool isIn(const std::vector<Symbol>& names) const;
  // Returns "claim ns/name, request name", for error messages.
  [[nodiscard]] std::string where() const;
};

struct Request {
  std::vector<Alternative> alternatives;
  // The claim exceeds kDevicesOfClaim if this and all earlier requests use their largest
  // alternatives.
  bool may_exceed_limit = false;
};

struct Pick {
  const Alternative* alternative;
  std::size_t candidate;
  // The value of NodeDevice::last_claim that unpick() restores.
  const ClaimToAllocate* former_claim;
};

// Why a candidate cannot be picked now.
enum class Obstacle : std::uint8_t { kNone, kTaken, kFault, kUnavailable, kConstraint, kCapacity };

// Returns why the alternative is invalid for any node and class, or an empty string if it is valid.
std::string whyMalformed(const Alternative& alternative);
// The same for the constraints of a claim.
std::string whyMalformed(const ClaimToAllocate& claim);

class Problem {
 public:
  explicit Problem(NodeDevices& devices)
      : on_node(devices), values(devices.state.dialect, devices.steps) {}

  // Returns an error, or an empty text.
  [[nodiscard]] std::string addClaim(const ClaimToAllocate& claim);
  // Whether there is a candidate at `index`. Devices are scanned lazily, because most claims take
  // the first free one.
  bool hasCandidate(Alternative& alternative, std::size_t index);
  [[nodiscard]] Obstacle obstacle(const Alternative& alternative, const Candidate& candidate);
  [[nodiscard]] std::string describeFault(const Alternative& alternative, const NodeDevice& device);
  void pick(const Alternative& alternative, std::size_t index);
  void unpick();

  NodeDevices& on_node;
  AttributeValues values;
  std::vector<Request> requests;
  std::vector<Constraint> constraints;
  std::vector<Pick> picks;
  bool unusable_pool = false;  // addClaim() failed because of an incomplete or invalid pool.
  // Describes the first device that was skipped for an unsupported alpha field.
  std::string alpha_error;

 private:
  [[nodiscard]] std::string prepare(Alternative& alternative);
  [[nodiscard]] std::string collectAll(Alternative& alternative);
  [[nodiscard]] std::optional<Candidate> examine(const Alternative& alternative,
                                                 NodeDevice& device);
  ValueId valueOf(const NodeDevice& device, const Symbol& attribute);
  [[nodiscard]] bool allows(const Constraint& constraint, ValueId value);
  [[nodiscard]] bool blocks(const Alternative& alternative) const;
};

}  // namespace stowage::dra
