#include "shell/command.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/one_line.h"
#include "shell/terminal.h"

namespace stowage::shell {

Command& Command::arg(std::string_view value) {
  arguments_.emplace_back(value);
  return *this;
}

Command& Command::inNamespace(std::string_view ns) {
  namespace_ = ns;
  return *this;
}

Command& Command::flag(const char* literal) {
  quoted_flags_.emplace_back(literal);
  return *this;
}

Command& Command::flag(std::string_view name, std::string_view value) {
  quoted_flags_.push_back(quoteWord(name) + (name.ends_with('=') ? "" : " ") + quoteWord(value));
  return *this;
}

Command& Command::savedAs(std::string_view file) {
  output_file_ = file;
  return *this;
}

Command& Command::andThen(Command next) { return append(" && ", std::move(next)); }
Command& Command::thenAlways(Command next) { return append("; ", std::move(next)); }
Command& Command::pipedTo(Command next) { return append(" | ", std::move(next)); }

Command& Command::append(const char* separator, Command next) {
  next.separator_ = separator;
  following_.push_back(std::move(next));
  return *this;
}

std::string Command::line() const {
  if (start_.empty() || namespace_.starts_with('-')) return {};
  std::string out = start_;
  for (const std::string& argument : arguments_) {
    if (argument.starts_with('-')) return {};
    out += " " + quoteWord(argument);
  }
  if (!namespace_.empty()) out += " -n " + quoteWord(namespace_);
  for (const std::string& each : quoted_flags_) out += " " + each;
  out += Terminal::clusterFlags(client_);
  if (!output_file_.empty()) out += " > " + quoteWord(output_file_);
  for (const Command& next : following_) {
    const std::string next_line = next.line();
    // Half of a sequence can do harm, such as a cordon without its uncordon.
    if (next_line.empty()) return {};
    out += next.separator_ + next_line;
  }
  return out;
}

std::string Command::text() const {
  std::string out = line();
  Terminal::keepOnOneLine(out);
  return out;
}

Command kubectl(const char* verb) {
  Command command("kubectl ");
  command.start_ += verb;
  command.client_ = ClusterClient::kKubectl;
  return command;
}

Command helm(const char* verb) {
  Command command("helm ");
  command.start_ += verb;
  command.client_ = ClusterClient::kHelm;
  return command;
}

std::string quoteWord(std::string_view word) {
  const auto isPlain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("-_./:=,").find(c) != std::string_view::npos;
  };
  if (!word.empty() && word.front() != '=' && std::ranges::all_of(word, isPlain))
    return std::string(word);
  // Shells differ in what a backslash means within single quotes.
  if (base::oneLine(word) == word && word.find_first_of("'\\") == std::string_view::npos)
    return fmt::format("'{}'", word);
  std::string text = "$'";
  for (const char c : word)
    text += isPlain(c) ? std::string(1, c) : fmt::format("\\{:03o}", static_cast<unsigned char>(c));
  return text + "'";
}

}  // namespace stowage::shell
