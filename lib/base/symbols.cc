#include "base/symbols.h"

#include <array>
#include <utility>
#include <vector>

#include "base/mutex.h"

namespace stowage::base {

struct Symbol::Entry {
  const std::size_t hash;
  const std::string text;
  mutable std::atomic<std::uint32_t> references{1};
  Entry* next = nullptr;  // The next entry in the same bucket.
};

namespace {

// 64 shards: watch threads of a dozen resources rarely meet in one.
constexpr std::size_t kShards = 64;

// A hash table that owns its entries. Most lookups find none of it in the CPU's caches, and
// std::unordered_map would follow twice as many pointers.
struct Shard {
  // Returns the pointer to the entry with this text, or the null pointer that ends its bucket.
  Symbol::Entry*& find(std::size_t hash, std::string_view text) REQUIRES(mutex) {
    Symbol::Entry** link = &buckets[hash / kShards & (buckets.size() - 1)];
    while (*link != nullptr && ((*link)->hash != hash || (*link)->text != text))
      link = &(*link)->next;
    return *link;
  }
  void grow() REQUIRES(mutex) {
    for (Symbol::Entry* entry : std::exchange(buckets, Buckets(2 * buckets.size()))) {
      for (; entry != nullptr; entry = std::exchange(entry->next, nullptr))
        find(entry->hash, entry->text) = entry;
    }
  }

  using Buckets = std::vector<Symbol::Entry*>;
  Mutex mutex;
  Buckets buckets GUARDED_BY(mutex) = Buckets(1);  // Their number is a power of two.
  std::size_t size GUARDED_BY(mutex) = 0;
};

// Leaked on purpose: Symbols of static objects are released after any destructor order.
std::array<Shard, kShards>& shards() {
  static auto* table = new std::array<Shard, kShards>();
  return *table;
}

const Symbol::Entry* acquire(std::string_view text) {
  if (text.empty()) return nullptr;
  const std::size_t hash = std::hash<std::string_view>()(text);
  Shard& shard = shards()[hash % kShards];
  const MutexLock lock(shard.mutex);
  if (const Symbol::Entry* found = shard.find(hash, text)) {
    found->references.fetch_add(1, std::memory_order_relaxed);
    return found;
  }
  if (2 * shard.size >= shard.buckets.size()) shard.grow();
  auto* entry = new Symbol::Entry{hash, std::string(text)};
  ++shard.size;
  return shard.find(hash, text) = entry;
}

// The count falls to zero only under the shard's lock, so that acquire() never meets a dying entry.
// Not inlined, so that the common cases of release() save no registers.
[[gnu::noinline]] void releaseUnderLock(const Symbol::Entry* entry) {
  Shard& shard = shards()[entry->hash % kShards];
  const MutexLock lock(shard.mutex);
  if (entry->references.fetch_sub(1, std::memory_order_acq_rel) == 1) {
    shard.find(entry->hash, entry->text) = entry->next;
    --shard.size;
    delete entry;
  }
}

void release(const Symbol::Entry* entry) {
  if (entry == nullptr) return;
  std::uint32_t seen = entry->references.load(std::memory_order_relaxed);
  while (seen > 1) {
    if (entry->references.compare_exchange_weak(seen, seen - 1, std::memory_order_acq_rel)) return;
  }
  releaseUnderLock(entry);
}

}  // namespace

Symbol::Symbol(std::string_view text) : entry_(acquire(text)) {}

Symbol::Symbol(const Symbol& other) noexcept : entry_(other.entry_) {
  if (entry_ != nullptr) entry_->references.fetch_add(1, std::memory_order_relaxed);
}

Symbol& Symbol::operator=(const Symbol& other) noexcept {
  if (entry_ == other.entry_) return *this;
  if (other.entry_ != nullptr) other.entry_->references.fetch_add(1, std::memory_order_relaxed);
  release(entry_);
  entry_ = other.entry_;
  return *this;
}

Symbol& Symbol::operator=(Symbol&& other) noexcept {
  if (this == &other) return *this;
  release(entry_);
  entry_ = other.entry_;
  other.entry_ = nullptr;
  return *this;
}

Symbol::~Symbol() { release(entry_); }

std::string_view Symbol::view() const {
  return entry_ == nullptr ? std::string_view() : std::string_view(entry_->text);
}

std::size_t Symbol::liveCount() {
  std::size_t count = 0;
  for (Shard& shard : shards()) {
    const MutexLock lock(shard.mutex);
    count += shard.size;
  }
  return count;
}

}  // namespace stowage::base
