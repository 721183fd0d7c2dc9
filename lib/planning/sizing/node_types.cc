#include "planning/sizing/node_types.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/plural.h"
#include "base/text.h"
#include "conventions/instance_types.h"
#include "conventions/node_keys.h"
#include "planning/cost/list_prices.h"
#include "planning/sizing/pool_machine.h"
#include "simulation/new_node.h"

namespace stowage::planning {
namespace {

using conventions::MachineType;
using ListedType = input::PriceList::Row;

// On a smaller node, the system leaves too little memory to pods.
constexpr double kMinNodeMemoryGib = 4;

bool matchesTypePattern(const std::string& name, const std::string& pattern) {
  return fnmatch(pattern.c_str(), name.c_str(), FNM_CASEFOLD) == 0;
}

bool sharesCores(const ListedType& row) {
  return row.shares_cores || conventions::isBurstable(row.instance_type);
}

class TypeFinder {
 public:
  TypeFinder(const NodePool& pool, const SizingOptions& options,
             const scheduling::PriceArgs& prices)
      : pool_(pool),
        options_(options),
        prices_(prices),
        example_(exampleNodeOf(pool)),
        offering_(scheduling::offeringOf(example_)),
        listed_(listedTypes()),
        own_row_(findOwnRow()),
        machine_(pool, own_row_) {
    types_.current = machine_.current();
    types_.with_more_pods = machine_.withMorePods();
    types_.pod_limit_setting = machine_.podLimitSetting();
  }

  NodeTypes find() && {
    if (isAllowed(offering_.instance_type)) types_.candidates.push_back(types_.current);
    if (!listed_.empty()) {
      addListedTypes();
    } else if (machine_.known()) {
      addBuiltInTypes(*machine_.known());
    } else if (options_.instance_types.empty()) {
      addGenericShapes();
    }
    for (const std::string& pattern : options_.instance_types) {
      if (!matched_patterns_.contains(pattern))
        types_.notes.push_back("--instance-types: no type with a known size and price matches " +
                               pattern);
    }
    removeDominated();
    return std::move(types_);
  }

 private:
  // Returns the line that applies to this pool for each type and size of the price list.
  std::vector<const ListedType*> listedTypes() {
    if (options_.prices == nullptr) return {};
    std::map<std::pair<std::string_view, scheduling::MachineSize>, std::vector<const ListedType*>>
        by_type;
    for (const ListedType& row : options_.prices->rows) {
      if (row.size.isKnown()) by_type[{row.instance_type, row.size}].push_back(&row);
    }
    std::vector<const ListedType*> listed;
    std::vector<std::string> contradictions;
    scheduling::Offering wanted = offering_;
    for (const auto& [type, rows] : by_type) {
      wanted.size = type.second;
      const auto row = priceRowFor(wanted, rows);
      if (!row) contradictions.push_back(row.error().message());
      if (row && *row != nullptr) listed.push_back(*row);
    }
    if (!contradictions.empty()) {
      types_.notes.push_back(fmt::format("skipped {} with more than one price; {}",
                                         base::counted(contradictions.size(), "instance type"),
                                         contradictions.front()));
    }
    return listed;
  }

  [[nodiscard]] const ListedType* findOwnRow() const {
    const ListedType* own = nullptr;
    for (const ListedType* row : listed_) {
      if (row->instance_type == offering_.instance_type &&
          (own == nullptr || row->size.isSimilarTo(offering_.size)))
        own = row;
    }
    return own;
  }

  bool isAllowed(const std::string& name) {
    bool is_allowed = options_.instance_types.empty();
    for (const std::string& pattern : options_.instance_types) {
      if (!matchesTypePattern(name, pattern)) continue;
      matched_patterns_.insert(pattern);
      is_allowed = true;
    }
    return is_allowed;
  }

  void note(const std::string& text) {
    if (std::ranges::count(types_.notes, text) == 0) types_.notes.push_back(text);
  }

  [[nodiscard]] bool isInSeries(const std::string& name) const {
    return conventions::seriesOf(base::lowerCase(name)) ==
           conventions::seriesOf(offering_.instance_type);
  }

  void addListedTypes() {
    if (!pool_.has_price)
      note("the price list lacks the type of pool " + pool_.name +
           ", so no other type was compared with it");
    for (const ListedType* row : listed_) {
      if (!isAllowed(row->name) || !pool_.has_price || row == own_row_ || !isComparable(*row))
        continue;
      add({.name = row->name,
           .size = row->size,
           .price = row->price,
           .origin = NodeType::Origin::kUser,
           .is_burstable = sharesCores(*row),
           .price_includes_discount = row->includes_discount},
          row);
    }
  }

  bool isComparable(const ListedType& row) {
    if (row.size.gpus > 0 || conventions::isAcceleratorType(row.instance_type) ||
        (sharesCores(row) && !types_.current.is_burstable))
      return false;
    // A price on other terms would look like a saving that the size does not bring.
    const auto terms = [](const ListedType& each) {
      return std::pair(each.capacity_type == input::CapacityType::kSpot, each.os == "windows");
    };
    if (own_row_ != nullptr &&
        (terms(row) != terms(*own_row_) ||
         (!row.region.empty() && !own_row_->region.empty() && row.region != own_row_->region)))
      return false;
    std::string architecture = own_row_ != nullptr ? own_row_->architecture : "";
    if (const Symbol* label = example_.meta.labels.find("kubernetes.io/arch"))
      architecture = label->str();
    const bool is_named = !options_.instance_types.empty();
    const bool in_series = isInSeries(row.name);
    const auto known = conventions::findMachineType(row.name);
    const bool is_outdated =
        row.is_previous_generation || (!is_named && known && known->has(MachineType::kOutdated));
    if (!in_series && (is_outdated || (!is_named && conventions::usesFeatureOfSeries(example_))))
      return false;
    if (const auto& today = machine_.known(); today && known && !is_named) {
      if (known->memory_gib < std::min(kMinNodeMemoryGib, today->memory_gib) ||
          (today->has(MachineType::kSpecialized) && known->family != today->family))
        return false;
    }
    if (!row.architecture.empty() && !architecture.empty()) return row.architecture == architecture;
    if (in_series) return true;
    // The user vouches for named types, unless the name itself shows another architecture.
    const bool is_arm = architecture == "arm64" || conventions::isArmType(offering_.instance_type);
    if (is_named || (known && known->cloud == conventions::cloudOfType(offering_.instance_type)))
      return conventions::isArmType(row.instance_type) == is_arm;
    note(
        "the price list does not give the architecture of some uncommon series, so they were not "
        "compared. They may save more: name them with --instance-types, or add the column "
        "architecture");
    return false;
  }

  // The user has not chosen the built-in types, so they must be able to replace today's type.
  [[nodiscard]] bool isSuitable(const MachineType& type, const MachineType& today) const {
    if (type.name == today.name || type.has(MachineType::kArm) != today.has(MachineType::kArm) ||
        (type.has(MachineType::kSharesCores) && !types_.current.is_burstable))
      return false;
    // Windows is licensed by the core, so list prices tell only the ratios within a series.
    if (offering_.os == "windows" &&
        (type.family != today.family || type.memory_gib / type.cpu != today.memory_gib / today.cpu))
      return false;
    // Each family has its own spot discount.
    if (type.family != today.family &&
        offering_.capacity_type != scheduling::CapacityType::kOnDemand)
      return false;
    if (!options_.instance_types.empty()) return true;
    if (type.memory_gib < std::min(kMinNodeMemoryGib, today.memory_gib)) return false;
    if (type.family == today.family) return true;
    return type.has(MachineType::kCommon) && !today.has(MachineType::kSpecialized) &&
           !conventions::usesFeatureOfSeries(example_) &&
           (type.takesDisksOf(today) || !pool_.has_volumes);
  }

  // Returns "" if the type is no worse than today's, or if the user has chosen it.
  [[nodiscard]] const char* drawbackOf(const MachineType& type, const MachineType& today) const {
    if (!options_.instance_types.empty() || type.family == today.family) return "";
    if (type.generation < today.generation) return "may have slower cores";
    if (!type.takesDisksOf(today)) return "takes other kinds of disks";
    return today.has(MachineType::kLocalDisk) && !type.has(MachineType::kLocalDisk)
               ? "has no local disk"
               : "";
  }

  void addOrMention(NodeType type, const MachineType& known, const MachineType& today) {
    constexpr double kClearlyLess = 0.95;
    const std::string_view drawback = drawbackOf(known, today);
    if (drawback.empty()) return add(std::move(type), nullptr);
    const double share = type.price / types_.current.price;
    // The newest generation comes closest to today's type.
    if (known.cpu != today.cpu || known.memory_gib < today.memory_gib || share > kClearlyLess ||
        known.generation <= mentioned_generation_)
      return;
    mentioned_generation_ = known.generation;
    types_.cheaper_but_worse =
        fmt::format("{} costs {:.0f} % less, but {}", known.name, 100 * (1 - share), drawback);
  }

  // Returns the prices that the user has given without sizes, by type in lower case.
  [[nodiscard]] std::map<std::string, double> userPrices() const {
    std::map<std::string, double> prices;
    if (!pool_.has_price || listPriceOf(example_) == 0) return prices;
    if (options_.prices != nullptr) {
      std::map<std::string, std::vector<const ListedType*>> by_type;
      for (const ListedType& row : options_.prices->rows)
        by_type[row.instance_type].push_back(&row);
      for (const auto& [type, rows] : by_type) {
        if (const auto row = priceRowFor(offering_, rows); row && *row != nullptr)
          prices[type] = (*row)->price;
      }
    }
    for (const auto& [type, price] : prices_.instance_types) prices[base::lowerCase(type)] = price;
    return prices;
  }

  // A type's price is today's cost of a node, scaled by the ratio of their list prices. Beside the
  // user's own prices that is only an estimate, so it is offered as a shape of today's family.
  void addBuiltInTypes(const MachineType& today) {
    const double list_price_today =
        pool_.hasListPrice() ? pool_.listPriceOf(types_.current.price) : today.price;
    const std::map<std::string, double> user_prices = userPrices();
    for (const MachineType& known : conventions::machineTypesOf(today.cloud)) {
      NodeType type{.name = known.name,
                    .size = {known.cpu, known.memory_gib},
                    .price = types_.current.price * known.price / list_price_today,
                    .origin = NodeType::Origin::kBuiltIn,
                    .is_burstable = known.has(MachineType::kSharesCores)};
      if (const auto given = user_prices.find(base::lowerCase(known.name));
          given != user_prices.end()) {
        type.price = given->second;
        type.origin = NodeType::Origin::kUser;
      } else if (hasUserPrices(prices_)) {
        if (known.family != today.family || !options_.instance_types.empty()) continue;
        type.origin = NodeType::Origin::kGeneric;
      }
      if (isAllowed(known.name) && isSuitable(known, today))
        addOrMention(std::move(type), known, today);
    }
  }

  void addGenericShapes() {
    const scheduling::Prices weights;
    const auto weight = [&](const scheduling::MachineSize& size) {
      return size.cpu * 1000 * weights.weightOf("cpu") +
             size.memory_gib * kBytesPerGib * weights.weightOf("memory");
    };
    const NodeType& current = types_.current;
    for (const double cpu : {2, 4, 8, 16, 32}) {
      for (const double gib_per_core : {2, 4, 8}) {
        const scheduling::MachineSize size{cpu, cpu * gib_per_core};
        if (size.isSimilarTo(current.size)) continue;
        double ratio = weight(size) / weight(current.size);
        // The price of burstable and shared-core types follows their memory.
        if (current.is_burstable)
          ratio = std::max(ratio, size.memory_gib / current.size.memory_gib);
        add({.name = {},
             .size = size,
             .price = current.price * ratio,
             .is_burstable = current.is_burstable},
            nullptr);
      }
    }
  }

  void add(NodeType type, const ListedType* row) {
    if (!type.name.empty() && !machine_.attachesVolumes(base::lowerCase(type.name))) {
      note("some series were not compared for pool " + pool_.name +
           ", because they may not attach the disks of its volumes");
      return;
    }
    std::optional<NodeType> completed = machine_.completed(std::move(type), row);
    if (!completed) return;
    if (completed->origin == NodeType::Origin::kGeneric) completed->name.clear();
    types_.candidates.push_back(std::move(*completed));
  }

  void removeDominated() {
    std::ranges::stable_sort(types_.candidates, {}, [](const NodeType& type) {
      return std::pair(type.comparedPrice(), type.changes_series);
    });
    std::vector<NodeType> kept;
    for (NodeType& type : types_.candidates) {
      const auto offers_as_much = [&](const NodeType& other) {
        return type.allocatable.fitsIn(other.allocatable) &&
               (type.is_burstable || !other.is_burstable);
      };
      if (type.origin == NodeType::Origin::kToday || std::ranges::none_of(kept, offers_as_much))
        kept.push_back(std::move(type));
    }
    types_.candidates = std::move(kept);
  }

  const NodePool& pool_;
  const SizingOptions& options_;
  const scheduling::PriceArgs& prices_;
  const kubeapi::Node& example_;
  const scheduling::Offering offering_;
  NodeTypes types_;  // precedes listed_, whose initialization adds notes
  const std::vector<const ListedType*> listed_;
  const ListedType* const own_row_;
  const PoolMachine machine_;
  std::set<std::string> matched_patterns_;
  int mentioned_generation_ = -1;
};

}  // namespace

NodeTypes nodeTypesFor(const NodePool& pool, const SizingOptions& options,
                       const scheduling::PriceArgs& prices) {
  return TypeFinder(pool, options, prices).find();
}

kubeapi::NodePtr nodeOfType(const NodeType& type, const kubeapi::Node& example,
                            const Symbol& name) {
  const auto node = simulation::newNodeLike(example, name);
  node->images.clear();
  node->capacity.clear();
  for (const auto& [key, value] : example.meta.labels) {
    if (conventions::isNodeNameLabel(example, key)) node->meta.labels.set(key, name);
    if (conventions::isInstanceTypeLabel(key)) node->meta.labels.set(key, type.name);
  }
  const auto whole = [](double amount) {
    return kubeapi::Quantity::fromInteger(static_cast<std::int64_t>(amount));
  };
  for (auto& [resource, quantity] : node->allocatable) {
    if (resource.view() == "cpu") {
      quantity = kubeapi::Quantity::fromMilli(static_cast<std::int64_t>(type.allocatable.cpu));
    } else if (resource.view() == "memory") {
      quantity = whole(type.allocatable.memory);
    } else if (resource.view() == "pods") {
      quantity = whole(type.allocatable.pods);
    } else if (resource.view() != "ephemeral-storage" && type.limit_factor < 1) {
      quantity = whole(type.limit_factor * static_cast<double>(quantity.value()));
    }
  }
  return node;
}

kubeapi::CsiNodePtr csiNodeOfType(const NodeType& type, const kubeapi::CsiNode& example,
                                  const Symbol& name) {
  auto copy = std::make_shared<kubeapi::CsiNode>(example);
  copy->meta.name = name;
  copy->meta.uid = name;
  for (kubeapi::CsiNodeDriver& driver : copy->drivers) {
    if (driver.volume_limit)
      driver.volume_limit = std::min(
          type.max_volumes, static_cast<std::int32_t>(type.limit_factor * *driver.volume_limit));
  }
  return copy;
}

}  // namespace stowage::planning
