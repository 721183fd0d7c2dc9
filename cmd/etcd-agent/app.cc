#include "cmd/etcd-agent/app.h"

#include <utility>

#include "base/log.h"
#include "cmd/etcd-agent/agent.h"
#include "cmd/etcd-agent/agent_server.h"
#include "cmd/etcd-agent/data_dir.h"
#include "cmd/etcd-agent/etcd_api.h"
#ifdef STOWAGE_FAILPOINTS
#include "cmd/etcd-agent/failpoints.h"
#endif
#include "cmd/etcd-agent/init.h"
#include "cmd/etcd-agent/survey.h"
#include "hookserver/hook_access.h"
#include "kubeapi/stowage/hooks.h"
#include "program/cluster.h"

namespace stowage::etcd_agent {

namespace {

// In builds with failpoints, `prefix` is prepended to the name of each etcd call to form the name
// of its failpoint.
base::Result<std::unique_ptr<EtcdApi>> etcdApi(const Options& options, const Peers& peers,
                                               const char* prefix, std::stop_token stop) {
  EtcdAccess access = etcdAccess(options, peers);
  if (base::Status checked = check(access); !checked.ok()) return base::fail(checked);
  auto etcd = makeEtcdApi(std::move(access), std::move(stop));
#ifdef STOWAGE_FAILPOINTS
  return withFailpoints(std::move(etcd), prefix);
#else
  static_cast<void>(prefix);
  return base::Result<std::unique_ptr<EtcdApi>>(std::move(etcd));
#endif
}

}  // namespace

class App::Impl {
 public:
  base::Status prepare(const Options& options) {
    const std::string ns = k8sclient::podNamespace(k8sclient::processEnvironment());
    auto peers = peerOptions(options, ns);
    if (!peers) return peers.error();
    auto listen = listenOptions(options);
    if (!listen) return listen.error();
    peers_ = std::make_unique<Peers>(std::move(*peers), clock_);
    auto etcd = etcdApi(options, *peers_, "", stop_.get_token());
    if (!etcd) return etcd.error();
    if (base::Status status = prepareAccess(options, ns); !status.ok()) return status;
    etcd_ = std::move(*etcd);
    data_dir_ = std::make_unique<DataDir>(options.data_dir,
                                          Owner{ns, options.name, peers_->hostOf(options.name)});
    prepareAdvisor(options, ns);
    agent_ =
        std::make_unique<Agent>(AgentOptions{options.etcd_url, options.max_lag, advisor_.get()},
                                *etcd_, *peers_, clock_, stop_.get_token());
    server_ = std::make_unique<AgentServer>(*listen, *agent_, *access_, clock_);
    server_->servePeerStatus(*data_dir_, {clusterToken(options, ns), options.name});
    return {};
  }

  base::Status start() {
    if (base::Status started = server_->start(); !started.ok()) return started;
    base::log().info("serving", {{"port", server_->port()}, {"member", peers_->self()}});
    return {};
  }

  void stop() {
    stop_.request_stop();  // This cancels the running calls to etcd.
    if (server_ != nullptr) server_->stop();
  }

 private:
  void prepareAdvisor(const Options& options, const std::string& ns) {
    peer_client_ = makePeerClient(options.agent_port, stop_.get_token());
    const Commands commands = commandsOf(options, ns);
    const auto diagnose = [this, commands, token = clusterToken(options, ns)]() -> std::string {
      const auto own = data_dir_->read(Detail::kPosition);
      if (!own) return own.error().message();
      // If the cluster is healthy and includes this member, do not query the other agents, because
      // each of them would have to read its write-ahead log.
      if (const auto serving = findShardMembers(*etcd_, *peers_, stop_.get_token())) {
        const bool left_out = own->state == DataDirState::kSnapshot ||
                              (own->state == DataDirState::kMember &&
                               serving->list.cluster != data_dir_->clusterId());
        if (!left_out) return {};
      }
      const Survey survey =
          surveyPeers(*peers_, *peer_client_, token, Detail::kPosition, stop_.get_token());
      return adviceFor(survey.states.volumes(peers_->self(), *own), peers_->self(), commands);
    };
    advisor_ = std::make_unique<Advisor>(options.name, commands, *data_dir_, diagnose, clock_);
  }

  base::Status prepareAccess(const Options& options, const std::string& ns) {
    if (options.any_token) {
      base::log().warn(
          "--insecure-any-token: any client that reaches this port can remove this member");
      access_ = std::make_unique<hookserver::AnyToken>();
      return {};
    }
    const auto config =
        k8sclient::loadClientConfig(options.kubeconfig, k8sclient::processEnvironment());
    if (!config)
      return config.error().withPrefix("cannot find an API server to verify the operator's tokens");
    k8sclient::RestOptions rest;
    rest.user_agent = k8sclient::userAgent("stowage-etcd-agent");
    auto api = program::connect(*config, rest, clock_, base::nullMetricSink());
    if (!api) return api.error();
    api_ = std::move(*api);
    const std::string audience =
        options.audience.empty() ? kubeapi::hooks::audienceOf(ns) : options.audience;
    const auto account = kubeapi::hooks::parseServiceAccount(options.operator_account);
    if (!account) return {base::Code::kInvalidArgument, "--operator-account is not NAMESPACE:NAME"};
    const std::string user = kubeapi::hooks::userOf(*account);
    base::log().info("accepting requests of the operator",
                     {{"user", user}, {"audience", audience}});
    // If the agent may not read the cluster's public keys, it verifies tokens with TokenReviews.
    token_reviews_ = std::make_unique<serving::ApiAccessReviewer>(*api_, audience);
    access_ = std::make_unique<hookserver::HookAccess>(
        hookserver::HookAccess::Options{
            audience, [user] { return std::string(user); },
            [this](const std::stop_token& stop) { return readKeys(stop); }, token_reviews_.get()},
        clock_);
    return {};
  }

  base::Result<std::string> readKeys(const std::stop_token& stop) {
    k8sclient::CallOptions call;
    call.timeout = hookserver::kKeySetTimeout;
    auto keys = api_->get(hookserver::kKeySetPath, call, stop);
    if (!keys) return base::fail(keys.error().toStatus());
    return std::move(*keys);
  }

  base::SystemClock clock_;
  std::stop_source stop_;
  std::unique_ptr<k8sclient::RestApiClient> api_;
  std::unique_ptr<serving::AccessReviewer> token_reviews_;
  std::unique_ptr<serving::AccessReviewer> access_;
  std::unique_ptr<Peers> peers_;
  std::unique_ptr<EtcdApi> etcd_;
  std::unique_ptr<DataDir> data_dir_;
  std::unique_ptr<PeerClient> peer_client_;
  std::unique_ptr<Advisor> advisor_;
  std::unique_ptr<Agent> agent_;
  std::unique_ptr<AgentServer> server_;
};

App::App(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
App::~App() = default;

base::Result<std::unique_ptr<App>> App::create(const Options& options) {
  auto impl = std::make_unique<Impl>();
  if (base::Status prepared = impl->prepare(options); !prepared.ok()) return base::fail(prepared);
  return std::unique_ptr<App>(new App(std::move(impl)));
}

base::Status runInit(const Options& options, const std::stop_token& stop) {
  base::SystemClock clock;
  const std::string ns = k8sclient::podNamespace(k8sclient::processEnvironment());
  auto peer_options = peerOptions(options, ns);
  if (!peer_options) return peer_options.error();
  const Peers peers(std::move(*peer_options), clock);
  const auto etcd = etcdApi(options, peers, "init/", stop);
  if (!etcd) return etcd.error();
  InitOptions init;
  for (const std::string& file : options.etcd_base_configs) {
    std::string part;
    if (base::Status read = readInto(file, part); !read.ok()) return read;
    init.base_config += part + "\n";
  }
  init.config_file = options.etcd_config;
  init.older_claims = options.older_claims;
  init.max_lag = options.max_lag;
  init.patience = std::chrono::seconds(options.patience_seconds);
  const std::string& self = options.name;
  init.config = {self,
                 options.data_dir,
                 peers.peerUrlAt(options.etcd_listen),
                 peers.clientUrl(options.etcd_listen),
                 peers.peerUrlOf(self),
                 peers.clientUrl(peers.hostOf(self)),
                 clusterToken(options, ns),
                 {},
                 false};
  if (options.metrics_port != 0)
    init.config.metrics_url = urlOf("http", options.etcd_listen, options.metrics_port);
  DataDir data_dir(options.data_dir, {ns, self, peers.hostOf(self)});
  const auto peer_client = makePeerClient(options.agent_port, stop);
  return Init(std::move(init), data_dir, **etcd, *peer_client, peers, clock).run(stop);
}

// The agent has no leader election.
base::Status App::start(std::function<void()> /*on_lost*/) { return impl_->start(); }
void App::stop() { impl_->stop(); }

}  // namespace stowage::etcd_agent
