// Prints every change of a pod in the cluster of your kubeconfig, until you press Ctrl-C.
#include <unistd.h>

#include <iostream>

#include "k8sclient/config/sessions.h"
#include "k8sclient/informer/informer.h"
#include "k8sclient/rest/rest_api_client.h"
#include "kubeapi/pod.h"

int main() {
  using namespace stowage;
  using namespace stowage::k8sclient;
  base::SystemClock clock;
  auto sessions = loadClientConfig("", processEnvironment()).and_then([&](const auto& config) {
    return ConfigSessions::open(config, clock);
  });
  if (!sessions) return std::cerr << sessions.error().message() << '\n', 1;
  RestApiClient api(std::move(*sessions), clock, base::nullMetricSink(), {.user_agent = "example"});

  InformerOptions<kubeapi::Pod> options;
  options.reflector.type = {"", "v1", "pods"};
  options.on_change = [](const kubeapi::ObjectChange<kubeapi::Pod>& pod, bool /*initial*/) {
    const char* what = !pod.after ? "deleted " : pod.before ? "changed " : "added ";
    std::cout << what << pod.latest()->meta.name.view() << std::endl;
  };
  Informer<kubeapi::Pod> pods(std::move(options), api, clock, getpid(), base::nullMetricSink());
  pods.start();
  pause();
}
