// Parses a command line. A wrong one is answered with one line that says what is wrong and what to
// type instead. Nothing here prints or exits; nothing throws.
#pragma once

#include <CLI/CLI.hpp>
#include <cstdint>
#include <optional>
#include <string>

namespace stowage::program {

// The result of a command line that ends the program at once: --help, --version or an error.
struct EarlyExit {
  int code = 0;
  std::string text;  // for standard output when code is 0, else for standard error
};

// Parses as Kubernetes' programs do (pflag_syntax.h); returns nullopt if the program should
// continue. `program`: its name, as it is typed. `version`: what --version prints. `all`: what
// --help shows all of, such as "flag".
std::optional<EarlyExit> parse(CLI::App& app, const std::string& program,
                               const std::string& version, const std::string& all, int argc,
                               const char* const* argv);

// Reports an error in the command line that the parser cannot detect.
EarlyExit wrongCommandLine(const std::string& program, const std::string& what,
                           const std::string& all = "flag");

// Validators for CLI::Option::check(). They replace those of CLI11, whose Range accepts values that
// are not numbers, and whose boolean flags throw an exception that is not a CLI11 error.
CLI::Validator trueOrFalse();
CLI::Validator wholeNumber(std::int64_t least, std::int64_t most);
CLI::Validator decimalNumber(double least, double most);
// These validate the name of an object (an RFC 1123 subdomain) and of a namespace (an RFC 1123
// label).
CLI::Validator objectName();
CLI::Validator namespaceName();
// For a flag whose empty value says the same as its absence.
CLI::Validator emptyOr(const CLI::Validator& check);

}  // namespace stowage::program
