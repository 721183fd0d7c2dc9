#include "cmd/kubectl-stowage/cluster_messages.h"

#include <algorithm>
#include <initializer_list>
#include <vector>

#include "base/one_line.h"
#include "base/text.h"
#include "kubeapi/json_scan.h"
#include "shell/terminal.h"

namespace stowage::kubectl {

namespace {

constexpr std::string_view kKubectl = "kubectl ";

bool isAmongWords(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::count(words, word) > 0;
}

// Returns the shell word at the start of the text, without trailing punctuation such as a period.
std::string_view firstShellWord(std::string_view text) {
  constexpr std::string_view kEnds = " \n;&|>#()`\033";
  std::size_t end = 0;
  for (bool quoted = false; end < text.size() && text[end] != '\n'; ++end) {
    if (!quoted && kEnds.find(text[end]) != std::string_view::npos) break;
    if (text[end] == '\'') quoted = !quoted;
  }
  const std::string_view word = text.substr(0, end);
  return word == "." || word.ends_with("..") || word.ends_with("/.")
             ? word
             : word.substr(0, word.find_last_not_of(".,:") + 1);
}

// Returns the length of the command at the start of the text, or 0 if a sentence only mentions
// kubectl. Ending a command too early is harmless, since kubectl accepts flags between arguments.
std::size_t clusterCommandLength(std::string_view text) {
  std::vector<std::string_view> words;
  std::size_t end = kKubectl.size() - 1;
  while (end < text.size() && text[end] == ' ') {
    const std::string_view word = firstShellWord(text.substr(end + 1));
    const bool is_namespace = !words.empty() && words.back() == "-n";
    const bool continues_sentence =
        isAmongWords(word, {"and", "or", "to", "lists", "shows", "says", "prints", "does", "would",
                            "will", "is", "can", "waits", "stops"});
    if (word.empty() || word == "--" || (continues_sentence && !is_namespace)) break;
    words.push_back(word);
    end += 1 + word.size();
  }
  const bool uses_cluster =
      words.size() >= 2 &&
      isAmongWords(
          words.front(),
          {"annotate", "apply",        "auth",     "cordon",  "create", "delete", "describe",
           "drain",    "edit",         "events",   "exec",    "get",    "label",  "logs",
           "patch",    "port-forward", "replace",  "rollout", "scale",  "set",    "stowage",
           "taint",    "top",          "uncordon", "wait",    "-n"});
  return uses_cluster ? end : 0;
}

// Text in double quotes is a user's data, such as the command of a container, and must not change.
bool mayStartCommand(std::string_view before) {
  const std::string_view line = before.substr(before.rfind('\n') + 1);
  return std::ranges::count(line, '"') % 2 == 0;
}

}  // namespace

std::string fromCluster(std::string_view message) {
  const std::string flags = shell::Terminal::clusterFlags(shell::ClusterClient::kKubectl);
  std::string out;
  std::size_t first_command = std::string::npos;
  for (std::size_t at = 0; (at = message.find(kKubectl)) != std::string_view::npos;) {
    out += message.substr(0, at);
    message.remove_prefix(at);
    const std::size_t length = mayStartCommand(out) ? clusterCommandLength(message) : 0;
    if (length > 0) first_command = std::min(first_command, out.size());
    const std::string_view command = message.substr(0, std::max(length, kKubectl.size()));
    out += command;
    if (length > 0 && command.find(flags) == std::string_view::npos) out += flags;
    message.remove_prefix(command.size());
  }
  out += message;
  // The end of a command is only a guess, so the whole rest of the message stays on one line.
  if (first_command != std::string::npos)
    shell::Terminal::keepOnOneLine(base::oneLine(out.substr(first_command)));
  return out;
}

std::string jsonFromCluster(std::string_view json) {
  std::string out;
  for (std::size_t at = 0; (at = json.find('"')) != std::string_view::npos;) {
    std::size_t end = at + 1;
    while (end < json.size() && json[end] != '"') end += json[end] == '\\' ? 2U : 1U;
    const std::string_view literal = json.substr(at, end + 1 - at);
    out += json.substr(0, at);
    json.remove_prefix(at + literal.size());
    if (literal.find(kKubectl) == std::string_view::npos) {
      out += literal;
    } else {
      const std::string text = kubeapi::decodeJsonString(literal).value_or("");
      out += base::escapeInJson(base::jsonString(fromCluster(text)));
    }
  }
  return out.append(json);
}

bool containsCommand(std::string_view message) {
  return message.find(kKubectl) != std::string_view::npos;
}

}  // namespace stowage::kubectl
