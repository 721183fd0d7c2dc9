// Helpers for the Kubernetes version that the tests run on, and for kube-scheduler's messages in
// that version. They read only the environment and tests/controlplane/go.mod.
#pragma once

#include <string>

namespace stowage::testing {

// Returns the environment variable K8S, or else the version in go.mod, such as "1.37.3".
std::string kubernetesVersion();
std::string defaultKubernetesVersion();
// Returns 37 for "1.37.3" or "v1.37.3", and 0 if the text is not a version.
int minorOf(const std::string& version);

// Converts a FailedScheduling message of kube-scheduler 1.37 to the wording of 1.`minor`. Tests
// write their expected messages in the wording of 1.37.
std::string inWordsOf(int minor, std::string text);

}  // namespace stowage::testing
