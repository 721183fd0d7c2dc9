#include "cmd/etcd-agent/agent.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/log.h"

namespace stowage::etcd_agent {

namespace {

// How long a switchover request waits for the new leader. After this time the agent answers
// "working", and the operator repeats the request.
constexpr auto kConfirm = std::chrono::seconds(1);
constexpr auto kConfirmEvery = std::chrono::milliseconds(50);

Answer etcdError(const base::Status& why) { return refused("etcd: " + why.message()); }

}  // namespace

Agent::Agent(AgentOptions options, EtcdApi& etcd, const Peers& peers, base::Clock& clock,
             std::stop_token stop)
    : options_(std::move(options)),
      etcd_(etcd),
      peers_(peers),
      clock_(clock),
      stop_(std::move(stop)) {}

base::Result<kubeapi::hooks::Role> Agent::role() {
  const auto status = etcd_.status(options_.self_url);
  if (Advisor* advisor = options_.advisor) {
    if (status && status->leader != 0) {
      advisor->sawLeader();
    } else {
      std::string advice = status ? std::string() : advisor->fullVolume();
      if (advice.empty()) advice = advisor->withoutLeader();
      if (!advice.empty()) return base::fail(base::Code::kUnavailable, advice);
    }
  }
  if (!status) return base::fail(status.error());
  return roleOf(*status);
}

base::Result<std::string> Agent::subjectOf(const Request& request) const {
  if (request.pod.empty()) return peers_.self();
  if (!peers_.sameShard(request.pod))
    return base::fail(
        base::Code::kInvalidArgument,
        fmt::format("this agent belongs to {}, which is in another shard", peers_.self()));
  return request.pod;
}

Answer Agent::exclusively(const std::function<Answer()>& work) {
  if (!changing_.try_lock()) return working("another request is in progress");
  const base::MutexLock lock(changing_, std::adopt_lock);
  return work();
}

base::Result<MemberSource> Agent::currentMembers() {
  auto own = etcd_.members(options_.self_url);
  if (own) return MemberSource{options_.self_url, std::move(*own)};
  auto found = findShardMembers(etcd_, peers_, stop_);
  if (found) return std::move(*found);
  return base::fail(
      own.error().withPrefix("cannot reach any member of this shard that has a leader"));
}

Answer Agent::switchover(const Request& request) {
  const auto subject = subjectOf(request);
  if (!subject) return refused(subject.error().message());
  if (*subject != peers_.self()) return refused("only the leader itself can switch over");
  const auto own = etcd_.status(options_.self_url);
  if (!own) return etcdError(own.error());
  if (own->leader == 0) return working("there is no leader now");
  if (own->leader != own->member) return done("another member is the leader");
  return exclusively([&] { return transferLeadership(*own, request); });
}

Answer Agent::transferLeadership(const MemberStatus& own, const Request& request) {
  auto list = etcd_.members(options_.self_url);
  if (!list) return etcdError(list.error());
  const ClusterStatus cluster = clusterStatusOf(etcd_, std::move(*list));
  const Member* to = transfereeOf(cluster, own.member, options_.max_lag, request.candidate);
  if (to == nullptr) return refused("no other voter is up and has caught up");
  if (request.operation_id.find("/SwitchoverTo/") != std::string::npos &&
      to->name != request.candidate)
    return refused(request.candidate + " is down or has not caught up");
  base::log().info("transferring the leadership", {{"to", to->name}, {"term", own.term}});
  if (base::Status moved = etcd_.transferLeadership(options_.self_url, to->id); !moved.ok())
    return working("the leadership was not moved: " + moved.message());
  const base::SteadyTime until = clock_.now() + kConfirm;
  do {
    const auto now = etcd_.status(options_.self_url);
    if (now && now->leader != 0 && now->leader != own.member) return done();
  } while (clock_.now() < until && clock_.sleepFor(kConfirmEvery, stop_));
  return working(fmt::format("{} was asked to lead", to->name));
}

Answer Agent::join(const Request& request) {
  const auto subject = subjectOf(request);
  if (!subject) return refused(subject.error().message());
  if (*subject != peers_.self()) return refused("only the member's own agent can let it join");
  const auto own = etcd_.status(options_.self_url);
  if (!own) return working("etcd does not answer yet: " + own.error().message());
  if (!own->learner) return own->leader == 0 ? working("the member has no leader yet") : done();
  return exclusively([&] {
    const auto source = currentMembers();
    if (!source) return etcdError(source.error());
    const Member* member = source->list.byId(own->member);
    if (member == nullptr) return refused("the member was removed from the cluster");
    if (!member->learner) return done();
    // Send the promotion to the leader, because only the leader knows whether a learner has caught
    // up. Before etcd 3.6.6, a follower forwards the request without the authentication token, and
    // the request times out (etcd-io/etcd#20757).
    const Member* leader = source->list.byId(own->leader);
    if (leader == nullptr || leader->client_urls.empty())
      return working("the leader's address is not known yet");
    const base::Status promoted = etcd_.promote(leader->client_urls.front(), own->member);
    if (!promoted.ok()) return working("the learner cannot be promoted yet: " + promoted.message());
    base::log().info("a learner was promoted", {{"member", peers_.self()}});
    return done();
  });
}

Answer Agent::leave(const Request& request) {
  const auto subject = subjectOf(request);
  if (!subject) return refused(subject.error().message());
  return exclusively([&] { return removeMember(*subject); });
}

Answer Agent::removeMember(const std::string& pod) {
  auto source = currentMembers();
  if (!source) return etcdError(source.error());
  const ClusterStatus cluster = clusterStatusOf(etcd_, std::move(source->list));
  const Member* member = memberOfPod(cluster.list, pod, peers_.hostOf(pod));
  if (member == nullptr) return withoutMember(cluster.list, pod, peers_.hostOf(pod));
  if (Answer may = mayBeRemoved(cluster, *member, options_.max_lag);
      may.verdict != kubeapi::hooks::Verdict::kDone)
    return may;
  const base::Status removed = etcd_.remove(source->url, member->id);
  if (!removed.ok() && removed.code() != base::Code::kNotFound)
    return working("cannot remove the member: " + removed.message());
  base::log().info("a member was removed", {{"member", pod}, {"id", member->id}});
  return done();
}

Answer Agent::preDisruption(const Request& request) {
  const auto subject = subjectOf(request);
  if (!subject) return refused(subject.error().message());
  auto source = currentMembers();
  if (!source) return etcdError(source.error());
  const ClusterStatus cluster = clusterStatusOf(etcd_, std::move(source->list));
  // If no member has reported its status, find and return the cause, which may be a missing login.
  // Some etcd versions require a login for the status, but not for the member list.
  if (cluster.statuses.empty()) {
    if (const auto status = etcd_.status(source->url); !status) return etcdError(status.error());
  }
  const std::string host = peers_.hostOf(*subject);
  if (!request.leaving) {
    const Member* member = memberAt(cluster.list, *subject, host);
    return member == nullptr ? done("the pod is not a member of the cluster")
                             : mayBeDown(cluster, *member, options_.max_lag);
  }
  // A removal has a different rule than a restart, because it also lowers the quorum. Even one of
  // two voters may be removed.
  const Member* member = memberOfPod(cluster.list, *subject, host);
  return member == nullptr ? withoutMember(cluster.list, *subject, host)
                           : mayBeRemoved(cluster, *member, options_.max_lag);
}

Answer Agent::postRestart(const Request& request) {
  const auto subject = subjectOf(request);
  if (!subject) return refused(subject.error().message());
  if (*subject != peers_.self()) return refused("ask the member's own agent");
  const auto own = etcd_.status(options_.self_url);
  if (!own) return working("etcd does not answer yet: " + own.error().message());
  Answer answer = compareWithLeader(*own);
  if (answer.verdict == kubeapi::hooks::Verdict::kDone && options_.advisor != nullptr)
    answer.message = options_.advisor->problem(*own);
  return answer;
}

Answer Agent::compareWithLeader(const MemberStatus& own) {
  if (own.leader == 0 || own.leader == own.member || own.learner)
    return hasCaughtUp(own, own, options_.max_lag);
  const auto list = etcd_.members(options_.self_url);
  if (!list) return etcdError(list.error());
  const Member* leader = list->byId(own.leader);
  if (leader == nullptr || leader->client_urls.empty())
    return working("the leader's address is not known yet");
  const auto theirs = etcd_.status(leader->client_urls.front());
  if (!theirs) return working("the leader does not answer: " + theirs.error().message());
  return hasCaughtUp(own, *theirs, options_.max_lag);
}

}  // namespace stowage::etcd_agent
