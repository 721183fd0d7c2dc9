#include "cmd/etcd-agent/storage/bolt_file.h"

#include <utility>
#include <vector>

#include "cmd/etcd-agent/storage/encoding.h"

namespace stowage::etcd_agent {

namespace {

// A page header contains the page ID (8 bytes), the page type (2), the number of elements (2) and
// the number of overflow pages (4).
constexpr std::size_t kPageHeader = 16;
constexpr std::size_t kElementSize = 16;
constexpr std::uint64_t kBranchPage = 1;
constexpr std::uint64_t kLeafPage = 2;
constexpr std::uint64_t kMetaPage = 4;
// A bucket header starts with the ID of the bucket's root page. If the ID is 0, the page is stored
// inline, directly after the header.
constexpr std::size_t kBucketHeader = 16;

constexpr std::uint64_t kMagicAndVersion = 0x2'ed0cdaed;
constexpr std::size_t kMetaPageSize = 8;
constexpr std::size_t kMetaRoot = 16;
constexpr std::size_t kMetaPages = 40;
constexpr std::size_t kMetaTransaction = 48;
constexpr std::size_t kMetaChecksum = 56;
// This value marks a database without a stored freelist. bbolt then scans for free pages when it
// opens the file, as it always does for etcd.
constexpr std::uint64_t kNoFreelist = ~std::uint64_t{0};

// Limits the memory and the time that are spent on reading a damaged file.
constexpr std::uint64_t kMaxWalkedBytes = 48 << 20;

auto damagedDatabase() { return base::fail(base::Code::kInternal, "the database is damaged"); }

// Returns the meta page at this offset, or "" if there is no valid one.
std::string metaAt(const File& file, std::uint64_t offset) {
  const std::string meta = file.read(offset + kPageHeader, kMetaChecksum + 8).value_or("");
  const bool valid =
      readLittleEndian(meta, 0, 8) == kMagicAndVersion &&
      readLittleEndian(meta, kMetaChecksum, 8) == fnv1a(meta.substr(0, kMetaChecksum));
  return valid ? meta : std::string();
}

std::string pageHeader(std::uint64_t id, std::uint64_t type, std::uint64_t elements,
                       std::uint64_t more_pages) {
  return littleEndian(id, 8) + littleEndian(type, 2) + littleEndian(elements, 2) +
         littleEndian(more_pages, 4);
}

std::string leafElements(const BoltFile::Bucket& bucket, bool values_are_buckets) {
  std::string elements;
  std::string contents;
  for (const auto& [key, value] : bucket) {
    const std::size_t distance = bucket.size() * kElementSize - elements.size() + contents.size();
    elements += littleEndian(values_are_buckets ? 1 : 0, 4) + littleEndian(distance, 4) +
                littleEndian(key.size(), 4) + littleEndian(value.size(), 4);
    contents += key + value;
  }
  return elements + contents;
}

// Returns the ID of the child page that would contain `key`. Each element of a branch page stores
// the first key of its child.
base::Result<std::uint64_t> childWithKey(std::string_view branch, std::uint64_t count,
                                         std::string_view key) {
  for (std::uint64_t i = count; i > 0; --i) {
    const std::size_t element = kPageHeader + (i - 1) * kElementSize;
    const std::uint64_t first_key = element + readLittleEndian(branch, element, 4);
    if (first_key > branch.size()) break;
    if (i == 1 || branch.substr(first_key, readLittleEndian(branch, element + 4, 4)) <= key)
      return readLittleEndian(branch, element + 8, 8);
  }
  return damagedDatabase();
}

}  // namespace

base::Result<BoltFile> BoltFile::open(const Path& path, int flags) {
  auto file = File::open(path, flags);
  if (!file) return base::fail(file.error());
  BoltFile bolt;
  bolt.file_ = std::move(*file);
  // Use the newer valid meta page. bbolt writes its two meta pages alternately, and a crash may
  // have left one of them partly written.
  bolt.meta_ = metaAt(bolt.file_, 0);
  const std::string second = metaAt(
      bolt.file_, bolt.meta_.empty() ? 4096 : readLittleEndian(bolt.meta_, kMetaPageSize, 4));
  if (readLittleEndian(second, kMetaTransaction, 8) >
      readLittleEndian(bolt.meta_, kMetaTransaction, 8))
    bolt.meta_ = second;
  bolt.page_size_ = readLittleEndian(bolt.meta_, kMetaPageSize, 4);
  bolt.pages_ = readLittleEndian(bolt.meta_, kMetaPages, 8);
  if (bolt.page_size_ < 512)
    return base::fail(base::Code::kInternal,
                      path.string() + " is not an uncompressed etcd database");
  if (bolt.pages_ > bolt.file_.size() / bolt.page_size_)
    return base::fail(base::Code::kInternal, path.string() + " is truncated");
  auto root = bolt.walk(bolt.meta_.substr(kMetaRoot, kBucketHeader), Leaves::kAll);
  if (!root) return base::fail(root.error());
  bolt.root_ = std::move(*root);
  return bolt;
}

base::Result<std::string> BoltFile::page(std::uint64_t id) const {
  if (id >= pages_) return damagedDatabase();
  auto header = file_.read(id * page_size_, kPageHeader);
  if (!header) return header;
  const std::uint64_t size = (readLittleEndian(*header, 12, 4) + 1) * page_size_;
  if (readLittleEndian(*header, 0, 8) != id || size > kMaxWalkedBytes) return damagedDatabase();
  return file_.read(id * page_size_, size);
}

base::Result<BoltFile::Bucket> BoltFile::walk(const std::string& header, Leaves leaves,
                                              std::string_view wanted_key) const {
  if (header.size() < kBucketHeader) return damagedDatabase();
  Bucket bucket;
  std::uint64_t walked = 0;
  for (std::vector<std::uint64_t> ids = {readLittleEndian(header, 0, 8)}; !ids.empty();) {
    const auto bytes = ids.back() == 0 ? base::Result<std::string>(header.substr(kBucketHeader))
                                       : page(ids.back());
    ids.pop_back();
    if (!bytes) return base::fail(bytes.error());
    const std::uint64_t type = readLittleEndian(*bytes, 8, 2);
    const std::uint64_t count = readLittleEndian(*bytes, 10, 2);
    // Keys and values follow the elements, in the same order.
    std::uint64_t used = kPageHeader + count * kElementSize;
    walked += bytes->size();
    if ((type != kBranchPage && type != kLeafPage) || used > bytes->size() ||
        walked > kMaxWalkedBytes)
      return damagedDatabase();
    if (type == kBranchPage && leaves == Leaves::kOfKey) {
      const auto child = childWithKey(*bytes, count, wanted_key);
      if (!child) return base::fail(child.error());
      ids.push_back(*child);
      continue;
    }
    for (std::uint64_t i = leaves == Leaves::kLast && count > 0 ? count - 1 : 0; i < count; ++i) {
      const std::size_t element = kPageHeader + i * kElementSize;
      if (type == kBranchPage) {
        ids.push_back(readLittleEndian(*bytes, element + 8, 8));
        continue;
      }
      const std::uint64_t key = element + readLittleEndian(*bytes, element + 4, 4);
      const std::uint64_t value = key + readLittleEndian(*bytes, element + 8, 4);
      const std::uint64_t end = value + readLittleEndian(*bytes, element + 12, 4);
      if (key < used || end > bytes->size()) return damagedDatabase();
      bucket[bytes->substr(key, value - key)] = bytes->substr(value, end - value);
      used = end;
    }
  }
  return bucket;
}

base::Result<BoltFile::Bucket> BoltFile::bucket(const std::string& name) const {
  if (!root_.contains(name)) return Bucket();
  return walk(root_.at(name), Leaves::kAll);
}

base::Result<std::string> BoltFile::get(const std::string& name, const std::string& key) const {
  if (!root_.contains(name)) return std::string();
  auto leaf = walk(root_.at(name), Leaves::kOfKey, key);
  if (!leaf) return base::fail(leaf.error());
  return (*leaf)[key];
}

base::Result<std::string> BoltFile::lastKey(const std::string& name) const {
  if (!root_.contains(name)) return std::string();
  const auto last = walk(root_.at(name), Leaves::kLast);
  if (!last) return base::fail(last.error());
  return last->empty() ? std::string() : last->begin()->first;
}

base::Status BoltFile::replace(const std::map<std::string, Bucket>& buckets) && {
  for (const auto& [name, bucket] : buckets)
    root_[name] = std::string(kBucketHeader, '\0') + pageHeader(0, kLeafPage, bucket.size(), 0) +
                  leafElements(bucket, false);
  const std::string elements = leafElements(root_, true);
  const std::uint64_t more_pages = (kPageHeader + elements.size() - 1) / page_size_;
  const std::uint64_t total = pages_ + 1 + more_pages;
  const std::uint64_t transaction = readLittleEndian(meta_, kMetaTransaction, 8) + 1;
  const std::uint64_t meta_id = transaction % 2;
  std::string meta = meta_.substr(0, kMetaRoot) + littleEndian(pages_, kBucketHeader) +
                     littleEndian(kNoFreelist, 8) + littleEndian(total, 8) +
                     littleEndian(transaction, 8);
  meta += littleEndian(fnv1a(meta), 8);

  base::Status status = file_.truncate(total * page_size_);
  if (status.ok())
    status = file_.write(pages_ * page_size_,
                         pageHeader(pages_, kLeafPage, root_.size(), more_pages) + elements);
  if (status.ok()) status = file_.sync();
  if (status.ok())
    status = file_.write(meta_id * page_size_, pageHeader(meta_id, kMetaPage, 0, 0) + meta);
  return status.ok() ? file_.sync() : status;
}

}  // namespace stowage::etcd_agent
