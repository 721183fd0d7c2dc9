#include "base/symbols.h"

#include <array>
#include <memory>
#include <unordered_map>

#include "base/mutex.h"

namespace stowage::base {

struct Symbol::Entry {
  Entry(std::string_view value, std::size_t hash_of_value) : text(value), hash(hash_of_value) {}
  const std::string text;
  const std::size_t hash;
  mutable std::atomic<std::uint32_t> references{1};
};

namespace {

// 64 shards: watch threads of a dozen resources rarely meet in one.
constexpr std::size_t kShards = 64;

// A text with its hash, which picks both the shard and the bucket.
struct Key {
  std::size_t hash;
  std::string_view text;
  friend bool operator==(const Key&, const Key&) = default;
};
struct HashOfKey {
  std::size_t operator()(const Key& key) const noexcept { return key.hash; }
};

struct Shard {
  Mutex mutex;
  std::unordered_map<Key, std::unique_ptr<Symbol::Entry>, HashOfKey> entries GUARDED_BY(mutex);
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
  auto found = shard.entries.find({hash, text});
  if (found != shard.entries.end()) {
    found->second->references.fetch_add(1, std::memory_order_relaxed);
    return found->second.get();
  }
  auto entry = std::make_unique<Symbol::Entry>(text, hash);
  const Symbol::Entry* raw = entry.get();
  shard.entries.emplace(Key{hash, raw->text}, std::move(entry));
  return raw;
}

// The count falls to zero only under the shard's lock, so that acquire() never meets a dying entry.
// Not inlined, so that the common cases of release() save no registers.
[[gnu::noinline]] void releaseUnderLock(const Symbol::Entry* entry) {
  Shard& shard = shards()[entry->hash % kShards];
  const MutexLock lock(shard.mutex);
  if (entry->references.fetch_sub(1, std::memory_order_acq_rel) == 1) {
    shard.entries.erase(shard.entries.find({entry->hash, entry->text}));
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
    count += shard.entries.size();
  }
  return count;
}

}  // namespace stowage::base
