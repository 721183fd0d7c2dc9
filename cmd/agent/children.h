// Children runs commands and reaps all descendant processes, including the orphans of commands. A
// process may have only one instance, and must block SIGCHLD before it starts any thread. Any
// thread may call run(), and all calls must have returned before the object is destroyed.
#pragma once

#include <sys/types.h>

#include <map>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/status.h"
#include "cmd/agent/variables.h"

namespace stowage::agent {

struct CommandResult {
  std::string failure;      // Why the command failed, such as "exit code 3", or "" on success.
  std::string output;       // The first bytes of standard output.
  std::string last_output;  // The last bytes of standard output and standard error combined.
};

class Children {
 public:
  explicit Children(base::Clock& clock);
  ~Children();
  Children(const Children&) = delete;
  Children& operator=(const Children&) = delete;

  // Runs the command in its own process group, and waits for it. The whole group is killed when the
  // command exits, when `deadline` passes, or when `stop` is requested.
  CommandResult run(const std::vector<std::string>& command, const Variables& environment,
                    base::SteadyTime deadline, const std::stop_token& stop);

 private:
  struct Child {
    int ended_fd;               // An eventfd that becomes readable once `status` is set.
    std::optional<int> status;  // The exit status from waitpid().
  };
  void reap(const std::stop_token& stop);

  base::Clock& clock_;
  base::Mutex mutex_;
  std::map<pid_t, Child> running_ GUARDED_BY(mutex_);
  std::jthread reaper_;
};

}  // namespace stowage::agent
