// Pool: the slices of one driver and pool name, of all generations, and what claims hold of its
// devices. Layouts and views are valid until a slice or a rule changes. Not thread safe.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <unordered_map>

#include "dra/dialect.h"
#include "dra/selector_cache.h"
#include "kubeapi/resource_claims.h"

namespace stowage::dra {

using base::Symbol;
using kubeapi::Quantity;
using TaintRules = std::map<Symbol, kubeapi::DeviceTaintRulePtr>;

struct Holders {
  std::size_t whole = 0;
  std::size_t shares = 0;
  kubeapi::ResourceList consumed;  // by the shares: sorted, without zeros
  [[nodiscard]] bool any() const { return whole + shares > 0; }
};
inline const Holders kNoHolders;

struct Slice {
  kubeapi::ResourceSlicePtr object;
  SelectorMemo memo;
};

// What a device consumes of one counter of its layout.
struct Draw {
  std::size_t counter;
  const Quantity* amount;
};

struct PoolDevice {
  Slice* slice = nullptr;
  const kubeapi::Device* spec = nullptr;
  const Holders* holders = &kNoHolders;
  std::vector<kubeapi::DeviceTaint> taints = {};  // that repel, also those of rules
  std::vector<Draw> draws = {};

  [[nodiscard]] kubeapi::DeviceId id() const {
    return {slice->object->driver, slice->object->pool, spec->name};
  }
};

// Slices that belong together, with their counters numbered.
struct Layout {
  std::vector<PoolDevice> devices;
  std::unordered_map<const Slice*, std::span<const PoolDevice>> of_slice;
  std::vector<Symbol> counter_names;  // without their sets
  std::vector<Quantity> total;
  std::vector<Quantity> free;
  bool counters_valid = true;
  bool names_repeat = false;
  bool has_negative_draws = false;
  // If a device uses valueFrom, Stowage cannot know what is left of the counters.
  Symbol alpha_field;
};

// A pool as one node sees it.
struct PoolView {
  enum class Health : std::uint8_t { kAbsent, kIncomplete, kInvalid, kUsable };
  Health health = Health::kAbsent;
  std::vector<Slice*> slices;      // that reach the node, by name
  const Layout* layout = nullptr;  // kUsable
  bool has_binding_conditions = false;
};

// Null labels: only the name of the node counts.
bool reaches(const kubeapi::DeviceNodes& nodes, const Symbol& node, const kubeapi::Labels* labels);
const kubeapi::DeviceNodes& nodesOf(const kubeapi::ResourceSlice& slice,
                                    const kubeapi::Device& device);
bool repels(const kubeapi::DeviceTaint& taint);

class Pool {
 public:
  using Key = std::pair<Symbol, Symbol>;  // driver and name
  Pool(Key key, const TaintRules& rules, const Dialect& dialect)
      : key_(std::move(key)), rules_(rules), dialect_(dialect) {}
  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;

  [[nodiscard]] const Key& key() const { return key_; }
  [[nodiscard]] const std::map<Symbol, Slice>& slices() const { return slices_; }
  [[nodiscard]] bool empty() const { return slices_.empty() && holders_.empty(); }
  [[nodiscard]] const Holders& holdersOf(const Symbol& device) const;
  // Whether the rule has an effect and does not exclude this pool.
  [[nodiscard]] bool concerns(const kubeapi::DeviceTaintRule& rule) const;
  [[nodiscard]] std::size_t countTaints(const Symbol& device) const;

  void setSlice(const Symbol& name, const kubeapi::ResourceSlicePtr& slice);
  void forgetLayouts();
  // False: no allocation can depend on the change.
  bool changeHolders(const kubeapi::AllocatedDevice& device, bool hold);
  [[nodiscard]] bool isOverused(const Symbol& device);

  // Valid until the next call. Some slice must name the node or select nodes.
  const PoolView& viewFrom(const Symbol& node, const kubeapi::Labels* labels, std::int64_t& steps);

 private:
  [[nodiscard]] std::vector<Slice*> newestSlices();
  const Layout& layoutOf(const std::vector<Slice*>& slices);
  void judge(PoolView& view);

  Key key_;
  const TaintRules& rules_;
  const Dialect& dialect_;
  std::map<Symbol, Slice> slices_;
  std::unordered_map<Symbol, Holders> holders_;
  // Mostly one. Nodes see different slices while a pool of several nodes changes.
  std::map<std::vector<Slice*>, Layout> layouts_;
  PoolView view_;
  bool view_is_only_one_ = false;  // all slices name the same node
};

}  // namespace stowage::dra
