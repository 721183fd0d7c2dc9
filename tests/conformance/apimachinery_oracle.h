// Runs the oracles: Go programs that answer questions with the code of Kubernetes itself, for
// example how apimachinery parses a quantity, a selector or a time. An oracle is built on first
// use, and each batch of questions starts one process. Not thread safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace stowage::conformance {

// Returns the Kubernetes version that the oracles are built from. It is the version of the test
// control plane (the environment variable K8S). The oracles need at least 1.35, so the default
// version is used instead of an older one.
std::string oracleVersion();

// Builds tests/controlplane/oracle/<name> for oracleVersion() and returns the program's path. Exits
// with an error message if the build fails.
std::string buildOracle(const std::string& name);

// Formats one question line: the verb, such as "Q", followed by each text in hexadecimal.
std::string question(std::string_view verb, const std::vector<std::string>& texts);

// Sends the questions to oracle/quantity, and returns the answers in order, each split at spaces.
// Exits with an error message if Go is missing, or if the oracle cannot be built or fails.
std::vector<std::vector<std::string>> askApimachinery(const std::vector<std::string>& questions);

// Sends the questions to oracle/pods, and returns one line for each. A question has the form "<pod>
// <node>", with both objects as hex-encoded JSON.
std::vector<std::string> askKubeScheduler(const std::vector<std::string>& questions);

}  // namespace stowage::conformance
