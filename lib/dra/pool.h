// Pool holds the ResourceSlices of one driver and pool name, of all generations, and tracks which
// devices are allocated. Layouts and views are valid until a slice or a taint rule changes. Not
// thread safe.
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
  kubeapi::ResourceList consumed;  // The capacity that the shares use, sorted and without zeros.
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
  // The NoSchedule and NoExecute taints, including those from DeviceTaintRules.
  std::vector<kubeapi::DeviceTaint> taints = {};
  std::vector<Draw> draws = {};

  [[nodiscard]] kubeapi::DeviceId id() const {
    return {slice->object->driver, slice->object->pool, spec->name};
  }
};

// The devices and counters of some slices of one pool generation. Counters are addressed by index.
struct Layout {
  std::vector<PoolDevice> devices;
  std::unordered_map<const Slice*, std::span<const PoolDevice>> of_slice;
  std::vector<Symbol> counter_names;  // The names do not include the counter set.
  std::vector<Quantity> total;
  std::vector<Quantity> free;
  bool counters_valid = true;
  bool names_repeat = false;
  bool has_negative_draws = false;
  // Names an unsupported feature if a device uses valueFrom, because Stowage then cannot know what
  // is left of the counters.
  Symbol alpha_field;
};

// A pool as one node sees it.
struct PoolView {
  enum class Health : std::uint8_t { kAbsent, kIncomplete, kInvalid, kUsable };
  Health health = Health::kAbsent;
  std::vector<Slice*> slices;      // The slices that the node can access, sorted by name.
  const Layout* layout = nullptr;  // Null unless `health` is kUsable.
  bool has_binding_conditions = false;
};

// Whether `nodes` includes the node. If `labels` is null, node selectors do not match.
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
  // Records that the device is allocated or released. Returns false if this cannot affect any other
  // allocation.
  bool changeHolders(const kubeapi::AllocatedDevice& device, bool hold);
  [[nodiscard]] bool isOverused(const Symbol& device);

  // The result is valid until the next call. Call it only if a slice of the pool names this node,
  // has a node selector, or is for all nodes.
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
  // There is usually one layout. Nodes can see different slices while a multi-node pool is updated.
  std::map<std::vector<Slice*>, Layout> layouts_;
  PoolView view_;
  bool view_is_only_one_ = false;  // All slices name the same node, so `view_` can be reused.
};

}  // namespace stowage::dra
