// A fuzz target is a named function that must handle arbitrary bytes. The fuzz preset builds one
// libFuzzer program for each target. Every build also has stowage_fuzz_replay_test, which runs the
// targets on their corpora and on mutated copies of them.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace stowage::fuzz {

using Function = void (*)(std::string_view input);

// Returns the targets that are linked into this program, by name.
std::map<std::string, Function>& targets();

struct Registration {
  Registration(const char* name, Function function) { targets().emplace(name, function); }
};

// Reports that the input violated an invariant, and aborts.
[[noreturn]] void broken(const char* what, std::string_view input);

}  // namespace stowage::fuzz

#define STOWAGE_FUZZ_TARGET(name)                                              \
  static void name(std::string_view input);                                    \
  static const ::stowage::fuzz::Registration registration_##name(#name, name); \
  static void name(std::string_view input)
