// ShapeTable stores and reference-counts the shapes (distinct scheduling requirements) of waiting
// pods. The IDs of dropped shapes are reused, so memory follows the number of waiting pods.
// Single-threaded.
#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <unordered_map>
#include <vector>

#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

using placement::ShapeId;
inline constexpr ShapeId kNoShape = ~ShapeId{0};

class ShapeTable {
 public:
  // Limits the unused shapes kept for reuse. Shapes longer than kMaxIdleLength are never kept,
  // because one tenant could fill memory with them.
  static constexpr std::size_t kMaxIdle = 512;
  static constexpr std::size_t kMaxIdleLength = 128;  // entries of all lists together

  // `prepare` completes a new shape (requests, active filters). `released` is called for a number
  // before another shape gets it.
  ShapeTable(std::function<void(Shape&)> prepare, std::function<void(ShapeId)> released);

  // Returns the ID of the shape with this spec, and adds a reference to it.
  ShapeId acquire(ShapeSpec spec);
  void release(ShapeId id);
  [[nodiscard]] const Shape& at(ShapeId id) const { return *shapes_[id]; }
  [[nodiscard]] std::size_t size() const { return by_spec_.size(); }  // Includes idle shapes.
  // Calls `released` and `prepare` again for every shape that is `affected` by new resource names.
  void prepareAgain(const std::function<bool(const Shape&)>& affected);

 private:
  struct Hash {
    std::size_t operator()(const ShapeSpec* spec) const noexcept { return hashOf(*spec); }
  };
  struct Equal {
    bool operator()(const ShapeSpec* a, const ShapeSpec* b) const noexcept { return *a == *b; }
  };
  void drop(ShapeId id);

  std::function<void(Shape&)> prepare_;
  std::function<void(ShapeId)> released_;
  std::vector<std::unique_ptr<Shape>> shapes_;
  std::vector<ShapeId> free_;
  std::list<ShapeId> idle_;  // Unused shapes, most recently released first.
  std::vector<std::list<ShapeId>::iterator> idle_at_;  // valid while references are 0
  std::unordered_map<const ShapeSpec*, ShapeId, Hash, Equal> by_spec_;
};

}  // namespace stowage::scheduling
