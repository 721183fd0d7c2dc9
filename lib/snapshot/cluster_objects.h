// ClusterObjects: the objects of a cluster that scheduling reads, at one moment: one list for each
// resource of scheduling::kWatchedResources and for ResourceClaimTemplates, in the order in which
// the objects came. Names are unique within a list. Objects are shared and never change, so a copy
// is cheap. Not thread safe.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/symbols.h"
#include "kubeapi/object_change.h"
#include "scheduling/watched_resources.h"

namespace stowage::snapshot {

using base::Symbol;

// Only the controller manager watches these.
inline constexpr scheduling::WatchedResource<kubeapi::ResourceClaimTemplate> kClaimTemplates{
    "resource.k8s.io",
    "resourceclaimtemplates",
    "ResourceClaimTemplate",
    scheduling::Scope::kNamespaced,
    scheduling::NeededFor::kDevices,
    ""};

// ObjectList holds the objects of one type.
template <typename T>
class ObjectList {
 public:
  using Ptr = std::shared_ptr<const T>;

  [[nodiscard]] const std::vector<Ptr>& all() const { return objects_; }
  // Null: there is none of that name.
  [[nodiscard]] Ptr find(const Symbol& ns, const Symbol& name) const {
    const auto found = places_.find({ns, name});
    return found == places_.end() ? nullptr : objects_[found->second];
  }
  // Takes the place of the object of that name, which it returns.
  Ptr put(Ptr object) {
    const auto [found, is_new] =
        places_.try_emplace({object->meta.ns, object->meta.name}, objects_.size());
    if (!is_new) return std::exchange(objects_[found->second], std::move(object));
    objects_.push_back(std::move(object));
    return nullptr;
  }
  // Returns how many were removed. The others keep their order.
  template <typename Unwanted>
  std::size_t removeWhere(const Unwanted& unwanted) {
    const std::size_t removed =
        std::erase_if(objects_, [&](const Ptr& object) { return unwanted(*object); });
    if (removed > 0) index();
    return removed;
  }
  void sortByName() {
    std::ranges::sort(objects_, {}, [](const Ptr& each) {
      return std::pair(each->meta.ns.view(), each->meta.name.view());
    });
    index();
  }

 private:
  void index() {
    places_.clear();
    for (std::size_t i = 0; i < objects_.size(); ++i)
      places_.emplace(Key{objects_[i]->meta.ns, objects_[i]->meta.name}, i);
  }

  using Key = std::pair<Symbol, Symbol>;
  struct Hash {
    std::size_t operator()(const Key& key) const noexcept {
      return key.first.hash() * 31 + key.second.hash();
    }
  };
  std::vector<Ptr> objects_;
  std::unordered_map<Key, std::size_t, Hash> places_;
};

class ClusterObjects {
 public:
  template <typename T>
  [[nodiscard]] const std::vector<std::shared_ptr<const T>>& all() const {
    return list<T>().all();
  }
  // Null: there is none. The namespace of cluster-scoped objects is empty.
  template <typename T>
  [[nodiscard]] std::shared_ptr<const T> find(const Symbol& ns, const Symbol& name) const {
    return list<T>().find(ns, name);
  }
  // Adds the object, or replaces that of the same namespace and name.
  template <typename T>
  kubeapi::ObjectChange<T> put(std::shared_ptr<const T> object) {
    std::shared_ptr<const T> before = list<T>().put(object);
    return {std::move(before), std::move(object)};
  }
  // An empty change if there is no such object. Linear: use removeWhere() for many.
  template <typename T>
  kubeapi::ObjectChange<T> remove(const Symbol& ns, const Symbol& name) {
    std::shared_ptr<const T> before = find<T>(ns, name);
    if (before != nullptr)
      removeWhere<T>([&](const T& each) { return each.meta.name == name && each.meta.ns == ns; });
    return {std::move(before), nullptr};
  }
  template <typename T, typename Unwanted>
  std::size_t removeWhere(const Unwanted& unwanted) {
    return list<T>().removeWhere(unwanted);
  }
  // Sorts each list by namespace and name.
  void sortByName();

 private:
  template <typename Table>
  struct ListsOf;
  template <typename... T>
  struct ListsOf<const std::tuple<scheduling::WatchedResource<T>...>> {
    using Type = std::tuple<ObjectList<T>..., ObjectList<kubeapi::ResourceClaimTemplate>>;
  };

  template <typename T>
  ObjectList<T>& list() {
    return std::get<ObjectList<T>>(lists_);
  }
  template <typename T>
  [[nodiscard]] const ObjectList<T>& list() const {
    return std::get<ObjectList<T>>(lists_);
  }

  ListsOf<decltype(scheduling::kWatchedResources)>::Type lists_;
};

}  // namespace stowage::snapshot
