#include "testing/controlplane/kubernetes_version.h"

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <regex>

#include "testing/paths/checkout.h"

namespace stowage::testing {

std::string defaultKubernetesVersion() {
  const std::string wanted = "\tk8s.io/kubernetes v";
  std::ifstream file(sourcePath("tests/controlplane/go.mod"));
  for (std::string line; std::getline(file, line);) {
    if (line.rfind(wanted, 0) == 0) return line.substr(wanted.size());
  }
  return {};
}

std::string kubernetesVersion() {
  const char* wanted = std::getenv("K8S");
  return wanted != nullptr && *wanted != '\0' ? wanted : defaultKubernetesVersion();
}

int minorOf(const std::string& version) {
  int minor = 0;
  const std::string digits = version.substr(version.rfind('v', 0) == 0 ? 1 : 0);
  return std::sscanf(digits.c_str(), "1.%d", &minor) == 1 ? minor : 0;
}

std::string inWordsOf(int minor, std::string text) {
  if (minor >= 37) return text;
  // Before 1.37, the message does not mention a successful preemption, and DynamicResources adds a
  // remark whenever it has no claims to deallocate.
  static const std::regex kSuccess(
      " preemption: found a potential placement for pod on node [^ ]+, preempting [0-9]+ victims");
  static const std::regex kPreemption("\\. preemption: ");
  text = std::regex_replace(text, kSuccess, "");
  return std::regex_replace(text, kPreemption, ". no new claims to deallocate, preemption: ");
}

}  // namespace stowage::testing
