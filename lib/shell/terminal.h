// Describes the terminal for which this process prints commands. While a Terminal exists, each
// command repeats the flags that selected the cluster, because a pasted command would otherwise act
// on the current context. The Terminal also records the commands, so that line wrapping can leave
// them whole. Servers create no Terminal, so they add and record nothing.
//
// The newest one applies. Create it before threads start. The static functions are thread safe.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/mutex.h"
#include "shell/command.h"

namespace stowage::shell {

struct ClusterFlag {
  std::string kubectl_name;  // For example "--context".
  std::string helm_name;     // It is empty if Helm does not get this flag.
  std::string value;         // It is empty for a flag without a value.
};

class Terminal {
 public:
  explicit Terminal(std::vector<ClusterFlag> flags = {});
  ~Terminal();
  Terminal(const Terminal&) = delete;
  Terminal& operator=(const Terminal&) = delete;

  // Returns, for example, " --context=trial", quoted for a shell.
  static std::string clusterFlags(ClusterClient client);
  static void keepOnOneLine(std::string_view command);
  // Returns the part of `line` that is its first recorded command, or an empty view.
  static std::string_view firstCommandIn(std::string_view line);

 private:
  const std::vector<ClusterFlag> flags_;
  Terminal* const previous_;
  base::Mutex mutex_;
  std::set<std::string, std::less<>> commands_ GUARDED_BY(mutex_);
};

}  // namespace stowage::shell
