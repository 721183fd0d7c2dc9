// Formats --help. CLI11's own layout differs between its versions, and newer ones rewrap the
// examples. scripts/package/help_text.py reads this layout to make man pages and completions.
#pragma once

#include <CLI/CLI.hpp>
#include <string>

namespace stowage::program {

// Returns the help of the innermost subcommand on the parsed command line, or that of `app` if
// there is none. Flags in the group "" are hidden.
std::string helpText(const CLI::App& app);

}  // namespace stowage::program
