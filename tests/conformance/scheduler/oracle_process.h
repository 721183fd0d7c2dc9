// Runs an oracle (a Go program with kube-scheduler's code) as a long-lived process that prints one
// line for each input line. A separate thread writes the questions, so that the caller can work
// while the oracle answers. Not thread safe.
#pragma once

#include <sys/types.h>

#include <cstdio>
#include <string>
#include <thread>
#include <vector>

namespace stowage::conformance {

class OracleProcess {
 public:
  // Exits the test program if the process cannot be started.
  explicit OracleProcess(const std::string& binary);
  ~OracleProcess();
  OracleProcess(const OracleProcess&) = delete;
  OracleProcess& operator=(const OracleProcess&) = delete;

  // Sends a batch of questions. All answers to the previous batch must have been received.
  void send(std::vector<std::string> questions);
  // Waits for the answer to the next question of the batch. Exits the test program if the oracle
  // stops without answering.
  std::string receive();

 private:
  pid_t pid_ = -1;
  int to_ = -1;
  std::FILE* from_ = nullptr;
  std::thread writer_;
};

}  // namespace stowage::conformance
