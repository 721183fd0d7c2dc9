// NumberedWriter keeps writing numbered keys to an etcd cluster, through each member in turn. It
// retries an unacknowledged put at the next member, with the same key and value. It records which
// writes were acknowledged, and the longest pause between two acknowledgements. It writes on its
// own thread, and the public methods may be called from one other thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "integration/standin/etcd_client.h"

namespace stowage::testing {

class NumberedWriter {
 public:
  // Returns the members' current addresses. The writer calls it before every put.
  using Members = std::function<std::vector<std::string>()>;
  explicit NumberedWriter(Members members, EtcdClient::Certificate certificate = {});
  ~NumberedWriter() { stop(); }
  NumberedWriter(const NumberedWriter&) = delete;
  NumberedWriter& operator=(const NumberedWriter&) = delete;

  struct Phase {
    std::int64_t acknowledged = 0;  // The number of keys written.
    std::int64_t retried = 0;       // The number of puts that were not acknowledged.
    std::chrono::milliseconds longest_gap{0};
    std::chrono::milliseconds length{0};
  };
  // Returns the statistics since the previous call. If writes are paused at this moment, the pause
  // so far counts in this phase, and the whole pause counts in the next phase.
  Phase nextPhase();
  void stop();

  // Returns the acknowledged keys that are missing or have a wrong value. Call stop() first.
  [[nodiscard]] std::vector<std::string> lost() const;
  [[nodiscard]] std::int64_t acknowledged() const { return total_; }

 private:
  void write(const std::stop_token& stop);
  bool putOnce(std::int64_t number, std::size_t& turn);

  const Members members_;
  const EtcdClient::Certificate certificate_;
  std::mutex mutex_;  // Guards the fields below.
  Phase phase_;
  // The start of the current phase.
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  std::chrono::steady_clock::time_point last_ = std::chrono::steady_clock::now();
  std::int64_t total_ = 0;
  std::jthread thread_;
};

}  // namespace stowage::testing
