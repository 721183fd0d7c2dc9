// Keeps --help short for a command that has many flags.
#pragma once

#include <CLI/CLI.hpp>
#include <set>
#include <string>

namespace stowage::program {

// Hides the flags that `app` has so far, except for those in `common`, and adds --help-all, which
// shows them. The hidden flags still work.
void hideRareFlags(CLI::App& app, const std::set<std::string>& common);

}  // namespace stowage::program
