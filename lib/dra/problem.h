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
  // One for each picked device. For matchAttribute, it is what all devices so far have in common.
  std::vector<ValueId> values = {};
};

struct Candidate {
  NodeDevice* device = nullptr;
  // Its selectors or capacity fail. That ends the allocation, but only if the search gets here.
  bool faulty = false;
  bool forbidden = false;            // by a taint, an alpha field or a feature that the node lacks
  bool consumes = true;              // Picking it takes counters and capacity.
  kubeapi::ResourceList share = {};  // of a shared device
  std::vector<ValueId> values = {};  // for each constraint of the alternative
};

struct Alternative {
  const ClaimToAllocate* claim = nullptr;
  const kubeapi::DeviceRequest* request = nullptr;
  const kubeapi::DeviceSubRequest* spec = nullptr;
  const kubeapi::DeviceClass* device_class = nullptr;
  bool all = false;
  std::size_t count = 0;
  std::vector<std::size_t> constraints = {};  // in Problem::constraints
  std::vector<Candidate> candidates = {};     // among the devices that are scanned
  std::size_t scanned = 0;
  // Trying it can give an error, or make room for other devices, so it must really be tried.
  bool unpredictable = false;
  // For each of its constraints: how many candidates have each value. Counted when first needed.
  std::vector<std::map<ValueId, std::size_t>> with_value = {};

  // "request" or "request/alternative".
  [[nodiscard]] Symbol fullName() const;
  // Whether a list of a constraint or a config has this name or that of the request.
  [[nodiscard]] bool isIn(const std::vector<Symbol>& names) const;
  // "claim ns/name, request name"
  [[nodiscard]] std::string where() const;
};

struct Request {
  std::vector<Alternative> alternatives;
  bool may_exceed_limit = false;  // of its claim, with the largest alternatives up to here
};

struct Pick {
  const Alternative* alternative;
  std::size_t candidate;
  const ClaimToAllocate* former_claim;  // NodeDevice::last_claim
};

// Why a candidate cannot be picked now.
enum class Obstacle : std::uint8_t { kNone, kTaken, kFault, kUnavailable, kConstraint, kCapacity };

// Why the alternative cannot be allocated on any node, whatever its class is. Empty: it can.
std::string whyMalformed(const Alternative& alternative);
// The same for the constraints of a claim.
std::string whyMalformed(const ClaimToAllocate& claim);

class Problem {
 public:
  explicit Problem(NodeDevices& devices)
      : on_node(devices), values(devices.state.dialect, devices.steps) {}

  // Returns an error, or an empty text.
  [[nodiscard]] std::string addClaim(const ClaimToAllocate& claim);
  // Scans only as many devices as the answer needs: most claims take the first free one.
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
  bool unusable_pool = false;  // is the error of addClaim()
  std::string alpha_error;     // about the first device that was passed over for an alpha field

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
