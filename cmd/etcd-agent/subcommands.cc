#include "cmd/etcd-agent/subcommands.h"

#include <fmt/format.h>

#include <utility>

#include "base/log.h"
#include "cmd/etcd-agent/cluster_status.h"
#include "cmd/etcd-agent/dumps.h"
#include "cmd/etcd-agent/survey.h"
#include "k8sclient/config/client_config.h"

namespace stowage::etcd_agent {

namespace {

std::string ownNamespace() { return k8sclient::podNamespace(k8sclient::processEnvironment()); }

PeerOptions shardOf(PeerOptions peers, const std::string& group, int shard) {
  peers.name = fmt::format("{}-{}-{}", group, shard, peers.first_ordinal);
  if (peers.hosts.empty())
    peers.domain = fmt::format("{}-{}-peers.{}.svc", group, shard, ownNamespace());
  return peers;
}

base::Status downloadShard(const Options& options, const Peers& peers, File& file,
                           base::Clock& clock, const std::stop_token& stop) {
  constexpr int kAttempts = 5;  // Five attempts take long enough for a leader election to finish.
  const EtcdAccess access = etcdAccess(options, peers);
  if (base::Status checked = check(access); !checked.ok()) return checked;
  const auto etcd = makeEtcdApi(access, stop);
  for (int attempt = 1;; ++attempt) {
    // Listing the members is a linearizable read, so a member that answers it has applied all
    // acknowledged writes.
    if (const auto source = findShardMembers(*etcd, peers, stop))
      return downloadSnapshot(access, source->url, file, stop);
    if (attempt == kAttempts || !clock.sleepFor(std::chrono::seconds(1), stop)) break;
  }
  const auto first = etcd->members(peers.clientUrl(peers.hostOf(peers.self())));
  if (!first && first.error().code() == base::Code::kConflict) return first.error();
  return {base::Code::kUnavailable,
          "no member with a quorum answers. Check the group, and that GROUP and SHARDS match it" +
              (first ? "" : ": " + first.error().message())};
}

}  // namespace

base::Status runSeed(const Options& options, const std::stop_token& stop) {
  base::SystemClock clock;
  const std::string ns = ownNamespace();
  auto peer_options = peerOptions(options, ns);
  if (!peer_options) return peer_options.error();
  const Peers peers(std::move(*peer_options), clock);
  DataDir data_dir(options.data_dir, {ns, options.name, peers.hostOf(options.name)});
  const auto own = data_dir.read(Detail::kPosition);
  if (!own) return own.error();
  const auto client = makePeerClient(options.agent_port, stop);
  const Survey survey =
      surveyPeers(peers, *client, clusterToken(options, ns), Detail::kPosition, stop);
  base::Status status =
      maySeed(survey.states.volumes(options.name, *own), options.name, options.force);
  if (status.ok()) status = data_dir.giveConsent();
  if (!status.ok()) return status;
  fmt::print("{} will start a new cluster from its data.\n", options.name);
  if (own->state == DataDirState::kMember)
    fmt::print("Its pod must be recreated within 15 minutes: {}\n",
               commandsOf(options, ns).deletePod(options.name));
  return {};
}

base::Status runDeleteOldData(const Options& options) {
  const std::vector<Path> folders = DataDir(options.data_dir).oldData();
  if (folders.empty()) fmt::print("{} has no data that was set aside.\n", options.data_dir);
  for (const Path& folder : folders) {
    if (base::Status removed = removeDurably(folder); !removed.ok()) return removed;
    fmt::print("Deleted {}.\n", folder.string());
  }
  return {};
}

base::Status runBackup(const Options& options, const std::stop_token& stop) {
  base::SystemClock clock;
  const auto common = peerOptions(options, ownNamespace());
  if (!common) return common.error();
  const auto download = [&](int shard, File& file) {
    return downloadShard(options, Peers(shardOf(*common, options.group, shard), clock), file, clock,
                         stop);
  };
  int shards = options.shards;
  // The group may have grown beyond --shards, so also back up each further shard whose Service has
  // addresses.
  for (; shards < kMaxShards; ++shards) {
    const auto addresses = Peers(shardOf(*common, options.group, shards), clock).addresses(stop);
    if (!addresses || addresses->empty()) break;
    base::log().warn("also dumping a shard beyond SHARDS", {{"shard", shards}});
  }
  return takeDumps(options.backup_dir, shards, options.keep, download, clock, options.group);
}

base::Status runRestore(const Options& options) {
  std::vector<Path> data_dirs;
  for (int shard = 0; shard < options.shards; ++shard)
    data_dirs.push_back(Path(options.volumes) / std::to_string(shard) / "data");
  return restoreDumps(options.backup_dir, options.dump, data_dirs, options.group);
}

}  // namespace stowage::etcd_agent
