// A command that Stowage prints for the user to paste into a shell. It is a plain value.
//
//   shell::kubectl("delete pod").arg(name).inNamespace(ns).flag("--wait=false").text()
//
// Parameters of type `const char*` are literals of the program, and are printed as they are. All
// other words may come from a cluster or a file, and are quoted.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stowage::shell {

// kubectl and Helm have different names for the flags that select a cluster.
enum class ClusterClient : std::uint8_t { kNone, kKubectl, kHelm };

class Command {
 public:
  // Creates an empty command. Its text stays empty, whatever is added to it.
  Command() = default;
  // Creates a command that contacts no cluster, such as "helm template".
  explicit Command(const char* start) : start_(start) {}

  // Adds a positional argument, such as the name of an object.
  Command& arg(std::string_view value);
  // An empty name adds no -n.
  Command& inNamespace(std::string_view ns);
  // Adds one or more flags, such as "-A -o json".
  Command& flag(const char* literal);
  // Adds "NAME VALUE". If the name ends with "=", the two become one word.
  Command& flag(std::string_view name, std::string_view value);
  // Redirects the standard output to a file.
  Command& savedAs(std::string_view file);

  // These append another command with "&&", ";" and "|".
  Command& andThen(Command next);
  Command& thenAlways(Command next);
  Command& pipedTo(Command next);

  // Returns the command line, with the cluster's flags if a Terminal exists (terminal.h). Returns
  // an empty string if an argument begins with "-", because the program would read it as a flag.
  [[nodiscard]] std::string text() const;

 private:
  friend Command kubectl(const char* verb);
  friend Command helm(const char* verb);

  Command& append(const char* separator, Command next);
  [[nodiscard]] std::string line() const;

  ClusterClient client_ = ClusterClient::kNone;
  std::string start_;
  std::vector<std::string> arguments_;
  std::string namespace_;
  std::vector<std::string> quoted_flags_;
  std::string output_file_;
  const char* separator_ = "";  // It stands between the previous command and this one.
  std::vector<Command> following_;
};

// These create commands that act on the cluster. `verb` is, for example, "stowage check".
Command kubectl(const char* verb);
Command helm(const char* verb);

// Quotes the word for a shell if that is necessary.
std::string quoteWord(std::string_view word);

}  // namespace stowage::shell
