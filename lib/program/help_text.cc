#include "program/help_text.h"

#include <fmt/format.h>

#include <string_view>

namespace stowage::program {
namespace {

constexpr std::size_t kDescriptionColumn = 30;

std::string helpEntry(const std::string& head, std::string_view description) {
  const std::string next_line = "\n" + std::string(kDescriptionColumn, ' ');
  std::string entry = "  " + head;
  if (entry.size() < kDescriptionColumn) {
    entry.resize(kDescriptionColumn, ' ');
  } else if (!description.empty()) {
    entry += next_line;
  }
  for (const char c : description) entry += c == '\n' ? next_line : std::string(1, c);
  return entry + "\n";
}

// Returns what follows the name of a flag or an argument, such as " INT:0 to 10=0".
std::string valueHint(const CLI::Option& option) {
  std::string hint;
  if (const std::string type = option.get_type_name(); !type.empty()) hint += " " + type;
  if (const std::string value = option.get_default_str(); !value.empty()) hint += "=" + value;
  if (option.get_expected_max() > 1 && !hint.ends_with("...")) hint += " ...";
  if (option.get_required()) hint += " REQUIRED";
  if (!option.get_envname().empty()) hint += " (Env:" + option.get_envname() + ")";
  return hint;
}

std::string helpSection(const std::string& heading, const std::string& entries) {
  return entries.empty() ? "" : fmt::format("\n{}:\n{}", heading, entries);
}

std::string usageLine(const CLI::App& app) {
  std::string line = app.get_name() + " [OPTIONS]";
  for (const CLI::App* parent = app.get_parent(); parent != nullptr; parent = parent->get_parent())
    line.insert(0, parent->get_name() + " ");
  for (const CLI::Option* option : app.get_options()) {
    if (!option->get_positional()) continue;
    const std::string name = option->get_name(true) + (option->get_expected_max() > 1 ? "..." : "");
    line += option->get_required() ? " " + name : " [" + name + "]";
  }
  if (!app.get_subcommands(nullptr).empty())
    line += app.get_require_subcommand_min() > 0 ? " SUBCOMMAND" : " [SUBCOMMAND]";
  return "Usage: " + line + "\n";
}

std::string argumentsSection(const CLI::App& app) {
  std::string entries;
  for (const CLI::Option* option : app.get_options()) {
    if (option->get_positional())
      entries += helpEntry(option->get_name(true) + valueHint(*option), option->get_description());
  }
  return helpSection("Positionals", entries);
}

std::string flagsSection(const CLI::App& app, const std::string& group) {
  std::string entries;
  for (const CLI::Option* flag : app.get_options()) {
    if (flag->nonpositional() && flag->get_group() == group)
      entries += helpEntry(flag->get_name(false, true) + valueHint(*flag), flag->get_description());
  }
  // Newer versions of CLI11 write their default group in capitals.
  return helpSection(group == "OPTIONS" ? "Options" : group, entries);
}

std::string subcommandsSection(const CLI::App& app) {
  std::string entries;
  for (const CLI::App* verb : app.get_subcommands(nullptr))
    entries += helpEntry(verb->get_name(), verb->get_description());
  return helpSection("Subcommands", entries);
}

}  // namespace

std::string helpText(const CLI::App& app) {
  if (const auto used = app.get_subcommands(); !used.empty()) return helpText(*used.back());
  std::string text = app.get_description() + "\n" + usageLine(app) + argumentsSection(app);
  for (const std::string& group : app.get_groups()) {
    if (!group.empty()) text += flagsSection(app, group);
  }
  text += subcommandsSection(app);
  if (!app.get_footer().empty()) text += "\n" + app.get_footer() + "\n";
  return text;
}

}  // namespace stowage::program
