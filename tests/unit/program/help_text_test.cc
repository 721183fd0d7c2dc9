#include "program/help_text.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace stowage::program {
namespace {

TEST(HelpText, KeepsTheLinesOfExamplesAndAlignsDescriptions) {
  CLI::App app("Does things.\n  tool run   # an example", "tool");
  app.footer("Examples:\n  tool --port 1   # another one");
  int port = 80;
  std::vector<std::string> files;
  app.add_option("-p,--port", port, "the port")->capture_default_str();
  app.add_option("--file", files, "the files\nto read")->type_name("PATH")->envname("TOOL_FILES");
  app.add_flag("--secret")->group("");
  app.add_flag("--rare")->description("seldom needed")->group("More options");
  app.add_subcommand("run", "run it");

  EXPECT_EQ(helpText(app), R"(Does things.
  tool run   # an example
Usage: tool [OPTIONS] [SUBCOMMAND]

Options:
  -h,--help                   Print this help message and exit
  -p,--port INT=80            the port
  --file PATH ... (Env:TOOL_FILES)
                              the files
                              to read

More options:
  --rare                      seldom needed

Subcommands:
  run                         run it

Examples:
  tool --port 1   # another one
)");
}

TEST(HelpText, DescribesTheSubcommandOnTheCommandLine) {
  CLI::App app("Does things.", "tool");
  std::string job;
  app.add_subcommand("run", "run it")->add_option("JOB", job, "what to run")->required();
  app.parse("run backup");

  EXPECT_EQ(helpText(app), R"(run it
Usage: tool run [OPTIONS] JOB

Positionals:
  JOB TEXT REQUIRED           what to run

Options:
  -h,--help                   Print this help message and exit
)");
}

}  // namespace
}  // namespace stowage::program
