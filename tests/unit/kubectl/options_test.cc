#include "cmd/kubectl-stowage/group/options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "cmd/kubectl-stowage/commands.h"
#include "cmd/kubectl-stowage/group/group_command.h"
#include "cmd/kubectl-stowage/ready/ready_command.h"

namespace stowage::kubectl {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

std::variant<ParsedCommand, program::EarlyExit> parse(std::vector<const char*> words) {
  words.insert(words.begin(), "kubectl-stowage");
  return parseCommand(static_cast<int>(words.size()), words.data());
}

// Parses a command line, and gives access to the resulting command and its connection settings.
template <typename Verb = GroupCommand>
struct Understood {
  explicit Understood(const std::vector<const char*>& words) : parsed(parse(words)) {
    const auto* early = std::get_if<program::EarlyExit>(&parsed);
    EXPECT_EQ(early, nullptr) << early->text;
  }
  [[nodiscard]] const Connection& connection() const {
    return std::get<ParsedCommand>(parsed).connection;
  }
  [[nodiscard]] const Verb& verb() const {
    return dynamic_cast<const Verb&>(*std::get<ParsedCommand>(parsed).command);
  }
  std::variant<ParsedCommand, program::EarlyExit> parsed;
};
Options understood(const std::vector<const char*>& words) {
  return Understood<>(words).verb().options();
}
Connection connectionOf(const std::vector<const char*>& words) {
  return Understood<>(words).connection();
}

program::EarlyExit refused(const std::vector<const char*>& words) {
  const auto parsed = parse(words);
  const auto* early = std::get_if<program::EarlyExit>(&parsed);
  return early != nullptr ? *early : program::EarlyExit{-1, "it was understood"};
}

TEST(OptionsTest, FlagsAreAcceptedBeforeAndAfterTheVerb) {
  const Understood rollback({"rollback", "db", "-n", "ns", "--to-revision", "3"});
  const Options& options = rollback.verb().options();
  EXPECT_EQ(options.verb, Verb::kRollback);
  EXPECT_EQ(options.name, "db");
  EXPECT_EQ(rollback.connection().ns, "ns");
  EXPECT_EQ(options.to_revision, 3);
  const Understood watch({"--context", "c", "status", "db", "-w"});
  EXPECT_TRUE(watch.verb().options().watch);
  EXPECT_EQ(watch.connection().context, "c");
  const program::EarlyExit help = refused({"rollback", "--help"});
  EXPECT_EQ(help.code, 0);
  EXPECT_THAT(help.text, HasSubstr("--to-revision"));
  EXPECT_THAT(help.text, HasSubstr("--namespace"));
}

TEST(OptionsTest, TheLastNamespaceWinsAndAnEmptyOneDefersToTheContext) {
  EXPECT_EQ(connectionOf({"status", "db", "-n", "a", "-n", "b"}).ns, "b");
  EXPECT_EQ(connectionOf({"-n", "a", "status", "db", "--namespace=b"}).ns, "b");
  EXPECT_EQ(connectionOf({"status", "db", "-n=b"}).ns, "b");
  EXPECT_EQ(connectionOf({"status", "db", "-n", ""}).ns, "");
  EXPECT_EQ(connectionOf({"-n", "a", "status", "-n", "", "db"}).ns, "");
  const std::vector<const char*> words = {"--namespace=", "status", "db", "-w=false"};
  EXPECT_EQ(connectionOf(words).ns, "");
  EXPECT_EQ(understood(words).name, "db");
  EXPECT_FALSE(understood(words).watch);
}

TEST(OptionsTest, KubectlsFlagsAreAcceptedBeforeAndAfterTheVerb) {
  const Understood line({"--as-group",
                         "a",
                         "-s",
                         "https://h",
                         "--as",
                         "check",
                         "-v6",
                         "status",
                         "--as-group=b",
                         "--as-user-extra",
                         "k=x=1",
                         "--insecure-skip-tls-verify",
                         "db",
                         "--as-user-extra=k=y",
                         "--token=-t",
                         "--user",
                         "u",
                         "--cluster",
                         "c",
                         "--cache-dir",
                         "/c",
                         "--disable-compression",
                         "--match-server-version=false",
                         "--warnings-as-errors",
                         "-w"});
  EXPECT_EQ(line.verb().options().name, "db");
  EXPECT_TRUE(line.verb().options().watch);
  const Connection& connection = line.connection();
  EXPECT_EQ(connection.server, "https://h");
  EXPECT_EQ(connection.token, "-t");
  EXPECT_EQ(connection.user, "u");
  EXPECT_EQ(connection.cluster, "c");
  EXPECT_EQ(connection.verbosity, 6);
  EXPECT_TRUE(connection.insecure);
  EXPECT_TRUE(connection.warnings_as_errors);
  EXPECT_EQ(connection.impersonate.user, "check");
  EXPECT_THAT(connection.impersonate.groups, ElementsAre("a", "b"));
  EXPECT_THAT(connection.impersonate.extra,
              ElementsAre(::testing::Pair("k", ElementsAre("x=1", "y"))));
  EXPECT_EQ(connectionOf({"--as=a", "check", "--as=b"}).impersonate.user, "b");
}

TEST(OptionsTest, ARequestTimeoutIsSecondsOrADurationAndZeroIsNone) {
  const auto timeout = [](const char* flag) {
    return connectionOf({"check", flag}).request_timeout;
  };
  EXPECT_EQ(timeout("--request-timeout=5"), std::chrono::seconds(5));
  EXPECT_EQ(timeout("--request-timeout=1m30s"), std::chrono::seconds(90));
  EXPECT_EQ(timeout("--request-timeout="), std::nullopt);
  EXPECT_GT(timeout("--request-timeout=0"), std::chrono::hours(24));
}

TEST(OptionsTest, HelpListsTheVerbsInOrderAndLeavesKubectlFlagsToTheOptionsVerb) {
  const std::string help = refused({"--help"}).text;
  std::size_t last = 0;
  for (const std::string verb :
       {"simulate", "explain", "rebalance", "give-back", "check", "status", "history", "rollback",
        "restart", "pause", "resume", "replace", "switchover"}) {
    const std::size_t example = help.find("  kubectl stowage " + verb + " ");
    ASSERT_NE(example, std::string::npos) << verb;
    EXPECT_GT(example, last) << verb;
    last = example;
    const std::string own = refused({verb.c_str(), "--help"}).text;
    EXPECT_THAT(own, HasSubstr("see kubectl stowage options"));
    EXPECT_THAT(own, Not(HasSubstr("--token")));
  }
  EXPECT_THAT(help, HasSubstr("# what would Stowage save?"));
  EXPECT_THAT(help, Not(HasSubstr("--token")));
  EXPECT_EQ(refused({"options"}).code, 0);
  EXPECT_THAT(refused({"options"}).text, HasSubstr("--token"));
}

TEST(OptionsTest, ReadyTakesServerAddressesInsteadOfAGroup) {
  const Understood<ReadyCommand> ready({"ready", "a.ns.svc:10259", "[::1]:8443"});
  EXPECT_EQ(ready.verb().servers(), (std::vector<Server>{{"a.ns.svc", "10259"}, {"::1", "8443"}}));
  EXPECT_EQ(ready.verb().timeoutSeconds(), 60);
  const Understood<ReadyCommand> quick({"ready", "a:1", "--timeout-seconds=5", "--token=x"});
  EXPECT_EQ(quick.verb().timeoutSeconds(), 5);
  EXPECT_THAT(refused({"ready"}).text, HasSubstr("SERVER is missing; give HOST:PORT"));
  EXPECT_THAT(refused({"ready", "a"}).text, HasSubstr("SERVER: \"a\": give HOST:PORT"));
  EXPECT_EQ(refused({"ready", "a"}).code, 2);
}

TEST(OptionsTest, NamesAreTakenAsKubectlPrintsThem) {
  EXPECT_EQ(understood({"status", "sfg/db"}).name, "db");
  EXPECT_EQ(understood({"status", "statefulgroup.stowage.dev/db"}).name, "db");
  EXPECT_EQ(understood({"pause", "statefulgroup/db"}).name, "db");
  EXPECT_EQ(understood({"replace", "pod/db-0-1"}).name, "db-0-1");
}

TEST(OptionsTest, AWrongCommandLineGetsAnErrorThatSaysWhatToType) {
  const std::vector<std::pair<std::vector<const char*>, const char*>> table = {
      {{}, "a verb is missing; the verbs are simulate, explain, rebalance, give-back, check"},
      {{"status"}, "GROUP is missing; kubectl get statefulgroups lists them"},
      {{"replace"}, "POD is missing; kubectl get pods -l stowage.dev/group lists them"},
      {{"statu", "db"}, "there is no verb \"statu\"; did you mean status?"},
      {{"nonsense", "db"}, "there is no verb \"nonsense\"; the verbs are simulate"},
      {{"--wathc"}, "there is no flag \"--wathc\""},
      {{"status", "db", "--wathc"}, "did you mean --watch?"},
      {{"status", "db", "-A"}, "there is no flag \"-A\""},
      {{"status", "db", "-o", "yaml"}, "yaml"},
      {{"status", "D B"}, "GROUP: \"D B\": give lower-case letters"},
      {{"status", "deployment/db"}, "\"deployment/db\" is not the name of a StatefulGroup"},
      {{"status", "sfg/"}, "GROUP: \"\""},
      {{"rollback", "db", "--to-revision", "-1"}, "--to-revision: \"-1\": give a whole number"},
      {{"rollback", "db", "--to-revision", "99999999999999999999"}, "give a whole number"},
      {{"pause", "db", "extra"}, "\"extra\" is an unexpected argument"},
      {{"status", "db", "-n", "X"}, "--namespace: \"X\": give lower-case letters"},
      {{"status", "db", "history"}, "\"history\" is an unexpected argument"},
      {{"status", "db", "--tokn", "x"}, "did you mean --token?"},
      {{"status", "db", "--request-timeout=soon"}, "\"soon\": give a duration such as 10s"},
      {{"status", "db", "--request-timeout=-1s"}, "give a duration"},
      {{"status", "db", "--as-user-extra=scope"}, "\"scope\": give KEY=VALUE"},
      {{"status", "db", "--match-server-version"}, "no version of Kubernetes; leave the flag out"},
      {{"status", "db", "--kuberc=file"}, "only kubectl itself reads its preferences"},
      {{"status", "db", "-o", "a\x1b[2J\nb"}, "a [2J b"},
  };
  for (const auto& [words, says] : table) {
    const program::EarlyExit exit = refused(words);
    EXPECT_EQ(exit.code, 2) << says;
    EXPECT_THAT(exit.text, HasSubstr(says));
  }
}

}  // namespace
}  // namespace stowage::kubectl
