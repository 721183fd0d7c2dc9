// A program that uses the released API of the client library. Programs written for an earlier
// release must keep working, so add to this file but do not change its existing code. Before
// client_test.py compiles the file, it prepends an #include for every header in
// released_headers.txt.
#include <cstdlib>
#include <iostream>

#include "k8sclient/transport/cpprest_transport.h"
#include "kubeapi/decode.h"
#include "kubeapi/hooks.h"
#include "kubeapi/member_pod.h"
#include "kubeapi/quantity.h"
#include "kubeapi/stateful_group.h"

int main() {
  using namespace stowage;
  k8sclient::initializeCpprest(2);
  const char* certificates = std::getenv("SSL_CERT_FILE");
  std::cout << (certificates == nullptr ? "unset" : certificates) << '\n';

  kubeapi::Decoder<kubeapi::StatefulGroup> groups;
  const auto group = groups.object(
      R"({"metadata":{"name":"db"},"spec":{"replicas":5,"template":{"spec":{"containers":[]}}}})");
  kubeapi::Decoder<kubeapi::MemberPod> pods;
  const auto pod = pods.object(R"({"metadata":{"name":"db-0-0"},"spec":{"nodeName":"n"}})");
  const auto role = kubeapi::hooks::decodeRole(kubeapi::hooks::encodeRole({"leader", 7}));
  if (!group || !pod || !role) return 1;
  std::cout << (*group)->spec.replicas << ' ' << (*pod)->node_name.view() << ' ' << role->role
            << ' ' << role->term << ' ' << kubeapi::Quantity::fromMilli(2000).value() << '\n';
}
