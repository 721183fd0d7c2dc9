// TargetWorkload: what the next pods will probably ask for, and what free resources are worth to
// them. It is a snapshot of the last arrivals and of the cluster's nodes.
//
// Resources are compared as room: thousandths of the mean node. In mode Consolidate, the resources
// that typical pods ask for count alike. In mode Pack, on a node with a special resource (an
// extended one, such as GPUs) only that resource is room: the node is there for its sake, and cpu
// and memory only decide whether pods can still use it. A resource that all nodes have and that
// will be left over does not count there.
// Single-threaded, pure. Cost of each function is bounded, whatever pods ask for.
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/devices.h"
#include "placement/packing/arrival_mix.h"
#include "placement/packing/device_value.h"

namespace stowage::placement {

enum class PackingMode : std::uint8_t {
  kConsolidate,  // few nodes in use
  kPack,         // as many pods as possible before the cluster is full
};

class TargetWorkload {
 public:
  static constexpr std::size_t kMaxTargets = 64;
  static constexpr std::size_t kMaxResources = 8;
  // A number for each target. They are computed in whole blocks, which the compiler turns into
  // vector instructions; those beyond the last target count nothing.
  using PerTarget = std::array<double, kMaxTargets>;
  static constexpr std::size_t kBlock = 8;
  // Fixed point: one thousandth of the mean node.
  static constexpr std::int64_t kUnit = 1024;

  using Amounts = std::array<std::int64_t, kMaxResources>;  // by tracked resource
  // What a node has left for pods to come.
  struct Free {
    NodeIndex node = kNoNode;
    std::size_t group = 0;  // 1: a node whose room is a special resource
    Amounts amounts{};
    std::int64_t pods = 0;
    std::size_t device_count = 0;
    std::array<std::int32_t, Devices::kMostOnNode> devices;  // free shares of each
  };

  // Empty nodes of one kind are worth the same to every pod.
  struct Kind {
    Amounts amounts{};
    std::int64_t cpu = 0;  // these two count even if no recent pod has asked for them
    std::int64_t memory = 0;
    std::int64_t pods = 0;
    std::size_t device_count = 0;
    std::uint64_t refusing = 0;
    bool spare = false;
    friend auto operator<=>(const Kind&, const Kind&) = default;
  };

  // `state` and `devices` (null: there are none) outlive it.
  TargetWorkload(ClusterState& state, const Devices* devices, PackingMode mode)
      : state_(state), devices_(devices), mode_(mode) {}
  ~TargetWorkload();
  TargetWorkload(const TargetWorkload&) = delete;
  TargetWorkload& operator=(const TargetWorkload&) = delete;

  // Takes a new snapshot. `classes` are the most popular ones first, of so many arrivals.
  void renew(const std::vector<ArrivalMix::Class>& classes, std::size_t arrivals);

  [[nodiscard]] Kind kindOf(NodeIndex node) const;
  [[nodiscard]] Free freeOn(NodeIndex node) const;
  // The pod takes its part. Returns the resources that it asks for, and in `wasted` the room of
  // shares that no typical pod can use any more, next to it on its device.
  std::uint32_t take(Free& free, const Requests& requests, std::int64_t& wasted) const;

  [[nodiscard]] std::int64_t roomOf(const Free& free) const;
  // Room of the node when it is empty. Without the special resources that the pod does not ask for.
  [[nodiscard]] std::int64_t sizeOf(const Free& free) const;
  [[nodiscard]] std::int64_t sizeFor(const Free& free, std::uint32_t asked) const;
  // Room that typical pods cannot use, on average.
  [[nodiscard]] std::int64_t wasteOf(const Free& free) const;
  // Variance of the free fractions of the node's resources, times its size.
  [[nodiscard]] std::int64_t imbalanceOf(const Free& free, std::int64_t size) const;
  // Free room in resources that the pod does not ask for, weighed by how many nodes lack them.
  [[nodiscard]] std::int64_t scarceRoom(const Free& free, std::uint32_t asked) const;
  // Room in special resources that the free cpu, memory and storage are too few for, weighed by how
  // soon the cluster runs out of them. Without those in `exempt`, a bit for each.
  [[nodiscard]] std::int64_t strandedOf(const Amounts& free, std::uint32_t exempt) const;

  // One of the last nodes of its size. While it is empty, its size does not bring it to the front.
  [[nodiscard]] bool isSpare(NodeIndex node) const { return node < spare_.size() && spare_[node]; }
  // How large the node's cpu is, 0 to `most` for the largest node of the snapshot.
  [[nodiscard]] std::int64_t rankOf(NodeIndex node, std::int64_t most) const;

  [[nodiscard]] std::size_t targets() const { return targets_; }

 private:
  // Of the weights of targets.
  static constexpr std::int64_t kWhole = std::int64_t{1} << 16;
  // The count of copies on one node stops here.
  static constexpr std::int64_t kMostCopies = 1'000'000;
  static constexpr double kNoLimit = 1e30;
  // Room is capped (at a hundred thousand mean nodes), so that its products fit 63 bits.
  static constexpr double kMostRoom = 137'438'953'472.0;  // 2^37 per resource, 2^40 in all
  // A product of two rounded factors may fall short of the whole number that it stands for.
  static constexpr double kRounding = 1 + 1e-9;

  using PerResource = std::array<double, kMaxResources>;
  struct Resource {
    ResourceId resource = 0;
    bool special = false;
    std::int64_t lacking = 0;      // thousandths of the nodes that have none of it
    std::array<double, 2> unit{};  // [group]: room in one unit of the resource
  };
  // A special resource that the cluster is short of.
  struct Short {
    std::size_t resource = 0;  // index into resources_
    double price = 0;          // 0 to 1
    // [resource]: how much of it pods can use with one unit of another; 0: they need none of that.
    PerResource usable_with{};
  };
  // Targets that ask for the same special resources leave the same of them unused.
  struct Class {
    std::uint32_t asked = 0;   // special resources, a bit for each
    std::int32_t devices = 0;  // how many it takes a part of, or all of
    std::int32_t shares = 0;   // of each of them
    double per_share = 0;      // copies that one free share holds
    friend bool operator==(const Class&, const Class&) = default;
  };
  // What the special resources of a node are for a class.
  struct ClassRoom {
    double copies = 0;        // how often it fits on the devices
    std::int64_t unused = 0;  // room that stays unused where it fits
  };
  // A node's devices, without those that are full.
  struct FreeDevices {
    FreeDevices(const Free& free, const Devices* devices);
    std::int32_t whole = 0;
    std::size_t part_count = 0;
    std::array<std::int32_t, Devices::kMostOnNode> parts;  // free shares of the others
  };
  void trackResources(const std::vector<ArrivalMix::Class>& classes);
  void measure(std::vector<Resource>& tracked);
  void takeTargets(const std::vector<ArrivalMix::Class>& classes, std::size_t arrivals);
  void valueDevices(const std::vector<ArrivalMix::Class>& classes);
  [[nodiscard]] PerResource allocatedShares() const;
  void dropSurplus();
  void findShortages(const std::vector<ArrivalMix::Class>& classes);
  void chooseSpares();
  void rememberNodes(const std::vector<ArrivalMix::Class>& classes);
  void protectScarce(const std::vector<ArrivalMix::Class>& classes, std::size_t arrivals);
  [[nodiscard]] Free emptyNode(NodeIndex node) const;
  void releaseResources();
  [[nodiscard]] std::size_t groupOf(NodeIndex node) const;
  [[nodiscard]] std::int64_t roomIn(std::size_t resource, std::size_t group,
                                    std::int64_t amount) const;
  [[nodiscard]] ClassRoom roomFor(const Class& kind, const Free& free,
                                  const FreeDevices& devices) const;
  void countCopies(const Free& free, PerTarget& copies) const;
  [[nodiscard]] double unusedByCopies(double room, const PerTarget& copies) const;
  [[nodiscard]] double unusedWhereFitting(const Free& free, double room,
                                          const PerTarget& copies) const;

  ClusterState& state_;
  const Devices* devices_;
  const PackingMode mode_;
  std::vector<Resource> resources_;
  std::vector<std::uint8_t> resource_of_;  // [resource]: index into resources_, or kMaxResources
  std::uint32_t special_ = 0;              // of resources_, a bit for each
  std::int64_t most_cpu_ = 1;              // of one node
  std::size_t device_resource_ = kMaxResources;
  DeviceValue device_value_;
  std::size_t targets_ = 0;
  PerTarget sizes_{};    // room of one copy
  PerTarget weights_{};  // probability, and more if few nodes can take it; whole numbers
  std::array<std::uint8_t, kMaxTargets> class_of_{};
  std::vector<Class> classes_;
  // [resource][target]: how many copies one unit of the resource holds; where the target does not
  // ask for the resource, 0 and a bias that no minimum can reach.
  std::array<PerTarget, kMaxResources> copies_{};
  std::array<PerTarget, kMaxResources> bias_{};
  std::vector<Short> shortages_;
  std::vector<bool> spare_;              // [slot]
  std::vector<std::uint64_t> refusing_;  // [slot]: targets whose labels the node lacks, a bit each
};

}  // namespace stowage::placement
