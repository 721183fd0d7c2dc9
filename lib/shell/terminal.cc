#include "shell/terminal.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace stowage::shell {
namespace {

Terminal* g_terminal = nullptr;

// Returns the longest beginning of `text` that is one of the commands, or an empty view.
std::string_view commandAtStart(std::string_view text,
                                const std::set<std::string, std::less<>>& commands) {
  while (true) {
    const auto after = commands.upper_bound(text);
    if (after == commands.begin()) return {};
    // A beginning of the text sorts before it, so it also begins the last command before the text.
    const std::string& candidate = *std::prev(after);
    text = {text.begin(), std::ranges::mismatch(text, candidate).in1};
    if (text == candidate) return text;
  }
}

}  // namespace

Terminal::Terminal(std::vector<ClusterFlag> flags)
    : flags_(std::move(flags)), previous_(std::exchange(g_terminal, this)) {}

Terminal::~Terminal() { g_terminal = previous_; }

std::string Terminal::clusterFlags(ClusterClient client) {
  std::string text;
  if (g_terminal == nullptr || client == ClusterClient::kNone) return text;
  for (const ClusterFlag& flag : g_terminal->flags_) {
    const std::string& name = client == ClusterClient::kHelm ? flag.helm_name : flag.kubectl_name;
    if (!name.empty()) text += " " + name + (flag.value.empty() ? "" : "=" + quoteWord(flag.value));
  }
  return text;
}

void Terminal::keepOnOneLine(std::string_view command) {
  if (g_terminal == nullptr || command.empty()) return;
  const base::MutexLock lock(g_terminal->mutex_);
  g_terminal->commands_.emplace(command);
}

std::string_view Terminal::firstCommandIn(std::string_view line) {
  if (g_terminal == nullptr) return {};
  const base::MutexLock lock(g_terminal->mutex_);
  for (; !line.empty(); line.remove_prefix(1)) {
    const std::string_view command = commandAtStart(line, g_terminal->commands_);
    if (!command.empty()) return command;
  }
  return {};
}

}  // namespace stowage::shell
