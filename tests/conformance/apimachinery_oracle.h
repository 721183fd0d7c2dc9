// Runs the oracles: Go programs that answer questions with the code of Kubernetes itself, for
// example how apimachinery parses a quantity, a selector or a time. An oracle is built on first
// use, and each batch of questions starts one process. Not thread safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace stowage::conformance {

// Returns the Kubernetes version that the oracles are built from, which is that of the test control
// plane (K8S). There are no oracles before 1.35, so older versions get the default one.
std::string oracleVersion();

// Builds tests/controlplane/oracle/<name> for oracleVersion() and returns the program's path. Exits
// with an error message if the build fails.
std::string buildOracle(const std::string& name);

// Formats one question line: the verb, such as "Q", followed by each text in hexadecimal.
std::string question(std::string_view verb, const std::vector<std::string>& texts);

// Returns one answer for each question, in order and split at spaces. Exits with an error message
// if Go is missing, or if the oracle cannot be built or fails.
std::vector<std::vector<std::string>> askApimachinery(const std::vector<std::string>& questions);

// Asks oracle/pods, whose questions are "<pod> <node>" in hexadecimal. Returns one line for each
// question.
std::vector<std::string> askKubeScheduler(const std::vector<std::string>& questions);

}  // namespace stowage::conformance
