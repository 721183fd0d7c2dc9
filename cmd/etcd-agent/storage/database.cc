#include "cmd/etcd-agent/storage/database.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <openssl/evp.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "cmd/etcd-agent/etcd_json.h"
#include "cmd/etcd-agent/storage/bolt_file.h"
#include "cmd/etcd-agent/storage/encoding.h"

namespace stowage::etcd_agent {

namespace {

constexpr std::uint64_t kSha256Size = 32;
constexpr std::uint64_t kAlarmTypeField = 2;

base::Result<std::string> sha256(const File& file, std::uint64_t size) {
  constexpr std::uint64_t kChunk = 1 << 20;
  const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context(EVP_MD_CTX_new(),
                                                                   EVP_MD_CTX_free);
  if (context == nullptr || EVP_DigestInit(context.get(), EVP_sha256()) != 1)
    return base::fail(base::Code::kInternal, "SHA-256 is not available");
  for (std::uint64_t at = 0; at < size; at += kChunk) {
    auto bytes = file.read(at, std::min(kChunk, size - at));
    if (!bytes) return bytes;
    EVP_DigestUpdate(context.get(), bytes->data(), bytes->size());
  }
  std::string digest(kSha256Size, '\0');
  EVP_DigestFinal(context.get(), reinterpret_cast<unsigned char*>(digest.data()), nullptr);
  return digest;
}

// Returns whether `later` contains the last write of `earlier`, or may have lost it to a
// compaction.
base::Result<bool> hasLastWriteOf(const Path& earlier, const Path& later) {
  const auto before = BoltFile::open(earlier, O_RDONLY);
  if (!before) return base::fail(before.error());
  const auto after = BoltFile::open(later, O_RDONLY);
  if (!after) return base::fail(after.error());
  const auto revision = before->lastKey("key");
  if (!revision) return base::fail(revision.error());
  const std::string compacted = after->get("meta", "scheduledCompactRev").value_or("");
  return readBigEndian(*revision) <= readBigEndian(compacted) ||
         before->get("key", *revision).value_or("") == after->get("key", *revision).value_or("");
}

}  // namespace

base::Result<Database> readDatabase(const Path& path) {
  const auto bolt = BoltFile::open(path, O_RDONLY);
  if (!bolt) return base::fail(bolt.error());
  auto meta = bolt->bucket("meta");
  if (!meta) return base::fail(meta.error());
  const auto members = bolt->bucket("members");
  if (!members) return base::fail(members.error());
  const auto last_key = bolt->lastKey("key");
  if (!last_key) return base::fail(last_key.error());

  const auto value = [&](const char* key) { return readBigEndian((*meta)[key]); };
  Database database;
  database.term = value("term");
  database.index = value("consistent_index");
  database.revision = std::max({database.revision, readBigEndian(*last_key),
                                value("finishedCompactRev"), value("scheduledCompactRev")});
  database.storage_version = (*meta)["storageVersion"];
  for (const auto& [id, json] : *members) {
    auto member = decodeStoredMember(json);
    if (!member) return base::fail(base::Code::kInternal, "the database has a malformed member");
    database.list.members.push_back(std::move(*member));
  }
  return database;
}

base::Result<Database> readSnapshot(const Path& path, Checksum checksum) {
  auto database = readDatabase(path);
  if (!database) return database;
  const auto file = File::open(path, O_RDONLY);
  if (!file) return base::fail(file.error());
  if (file->size() % 512 == 0 && checksum == Checksum::kOptional) return database;
  const std::uint64_t size = file->size() - kSha256Size;
  const auto digest = sha256(*file, size);
  if (!digest) return base::fail(digest.error());
  if (*digest != file->read(size, kSha256Size).value_or(""))
    return base::fail(base::Code::kInternal, path.string() + " does not match its checksum");
  return database;
}

base::Result<bool> continuesHistory(const Path& earlier, const Path& later) {
  const auto before = readDatabase(earlier);
  if (!before) return base::fail(before.error());
  const auto after = readDatabase(later);
  if (!after) return base::fail(after.error());
  if (before->revision == 1) return true;
  // Comparing revisions does not detect a restore, because a restore raises the revision. A restore
  // does replace all members, so check that the two databases have a member in common.
  const bool shares_member = std::ranges::any_of(before->list.members, [&](const Member& member) {
    return after->list.byId(member.id) != nullptr;
  });
  if (!shares_member || after->revision < before->revision) return false;
  return hasLastWriteOf(earlier, later);
}

base::Status resetMembership(const Path& path, const Member& member, std::uint64_t revision) {
  auto bolt = BoltFile::open(path, O_RDWR);
  if (!bolt) return bolt.error();
  auto meta = bolt->bucket("meta");
  if (!meta) return meta.error();
  // etcd 3.6 requires these two keys.
  meta->try_emplace("term", bigEndian(1));
  (*meta)["confState"] = fmt::format(R"({{"voters":[{}],"auto_leave":false}})", member.id);
  // At its start, etcd raises the current revision to that of a scheduled compaction. It then runs
  // the compaction, which frees the space of old revisions.
  if (revision != 0) (*meta)["scheduledCompactRev"] = bigEndian(revision) + "_" + bigEndian(0);
  // The new cluster may have a higher quota. If not, etcd raises the alarm again.
  auto alarms = bolt->bucket("alarm");
  if (!alarms) return alarms.error();
  std::erase_if(*alarms, [](const auto& alarm) {
    return ProtoMessage(alarm.first).number(kAlarmTypeField) == kNoSpaceAlarm;
  });
  BoltFile::Bucket members;
  members[fmt::format("{:x}", member.id)] = nlohmann::json{
      {"id", member.id},
      {"peerURLs", member.peer_urls},
      {"name", member.name}}.dump();
  return std::move(*bolt).replace(
      {{"meta", *meta}, {"alarm", *alarms}, {"members", members}, {"members_removed", {}}});
}

}  // namespace stowage::etcd_agent
