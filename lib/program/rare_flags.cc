#include "program/rare_flags.h"

#include <vector>

#include "program/command_line.h"

namespace stowage::program {

void hideRareFlags(CLI::App& app, const std::set<std::string>& common) {
  std::vector<CLI::Option*> hidden;
  for (CLI::Option* flag : app.get_options()) {
    if (flag != app.get_help_ptr() && !common.contains(flag->get_name()))
      hidden.push_back(flag->group(""));
  }
  const auto show_all = [hidden] {
    for (CLI::Option* flag : hidden) flag->group("More options");
    throw CLI::CallForHelp();  // parse() answers it like --help.
  };
  app.add_flag_callback("--help-all", show_all, "also list the flags that are rarely needed")
      ->check(trueOrFalse());
}

}  // namespace stowage::program
