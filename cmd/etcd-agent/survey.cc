#include "cmd/etcd-agent/survey.h"

#include <optional>
#include <utility>

#include "cmd/etcd-agent/parallel.h"

namespace stowage::etcd_agent {

Survey surveyPeers(const Peers& peers, PeerClient& client, const std::string& token, Detail detail,
                   const std::stop_token& stop) {
  Survey survey;
  PeerStates& states = survey.states;
  const std::vector<std::string> expected = peers.expected();
  std::vector<std::string> hosts;
  for (const std::string& name : expected) hosts.push_back(peers.hostOf(name));
  if (const auto more = peers.addresses(stop)) {
    hosts.insert(hosts.end(), more->begin(), more->end());
  } else {
    states.unreachable.push_back(more.error().message());
  }
  std::vector<std::optional<PeerStatus>> statuses(hosts.size());
  forEachAtOnce(hosts.size(), [&](std::size_t i) {
    if (auto status = client.ask(hosts[i], detail)) statuses[i] = std::move(*status);
  });
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const bool named = i < expected.size();
    // Verify who answered, because a stale DNS record or Service endpoint can point to a pod of
    // another shard.
    const bool ours = statuses[i] && statuses[i]->cluster == token &&
                      (!named || statuses[i]->member == expected[i]);
    if (named) states.expected[expected[i]] = std::nullopt;
    if (!statuses[i] && !named) states.unreachable.push_back(hosts[i]);
    if (!ours || statuses[i]->member == peers.self()) continue;
    const auto& [cluster, member, volume] = *statuses[i];
    if (named)
      states.expected[member] = volume.state;
    else
      states.others[member] = volume.state;
    states.answers[member] = volume;
    if (!peers.isInitialMember(member)) states.joining_later.insert(member);
    if (volume.state == DataDirState::kMember)
      survey.member_urls.push_back(peers.clientUrl(hosts[i]));
  }
  return survey;
}

}  // namespace stowage::etcd_agent
