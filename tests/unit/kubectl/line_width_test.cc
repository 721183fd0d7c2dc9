// Tests how text and tables wrap in a narrow terminal, and which log messages the terminal shows.
#include "cmd/kubectl-stowage/line_width.h"

#include <gmock/gmock.h>

#include "cmd/kubectl-stowage/cluster_messages.h"
#include "cmd/kubectl-stowage/table.h"
#include "cmd/kubectl-stowage/terminal_log.h"
#include "shell/terminal.h"

namespace stowage::kubectl {
namespace {

TEST(LineWidth, WrappedTextIsIndentedAfterItsPrefixAndCommandsAreNotWrapped) {
  shell::Terminal terminal;
  EXPECT_EQ(fitted("note: one two three four 31 % five\nshort\n", 27),
            "note: one two three four\n      31 % five\nshort\n");
  EXPECT_EQ(fitted("save it with: " + shell::kubectl("get nodes,pods -A -o json").text(), 20),
            "save it with:\n  kubectl get nodes,pods -A -o json");
  const std::string command =
      "  -> " + shell::kubectl("drain a-long-name --ignore-daemonsets").text();
  EXPECT_EQ(fitted(command, 20), command);
  EXPECT_EQ(fitted("kubectl stowage: one two", 20), "kubectl stowage: one\ntwo");
  const std::string tinted = painted("one two", Tint::kBad, true);
  EXPECT_EQ(fitted(tinted, 7), tinted);
}

TEST(LineWidth, OnlyRealCommandsStayUnwrappedWhateverSurroundsThem) {
  shell::Terminal terminal;
  const std::string resume = shell::kubectl("stowage resume").arg("db").inNamespace("shop").text();
  EXPECT_EQ(fitted("paused until " + resume + " is run by one of the owners", 20),
            "paused until\n  " + resume + "\nis run by one of the\nowners");
  EXPECT_EQ(fitted("a hint: kubectl top does not show it", 20),
            "a hint: kubectl top\ndoes not show it");
  EXPECT_EQ(fitted(fromCluster("run kubectl exec db-0 -- agent seed"), 20),
            "run\n  kubectl exec db-0 -- agent seed");
}

TEST(LineWidth, TextWrapsInItsColumnOrGoesBelowItsRow) {
  Table table({"NODE", "PODS THAT MOVE", "WHY"});
  table.add({"ip-10-0-0-1.internal", "3", "it is the only ready pod of its ReplicaSet"});
  EXPECT_EQ(table.text("", false, 56),
            "NODE                  PODS  WHY\n"
            "                      THAT\n"
            "                      MOVE\n"
            "ip-10-0-0-1.internal  3     it is the only ready pod of\n"
            "                            its ReplicaSet\n");
  EXPECT_EQ(table.text("", false, 40),
            "NODE                  PODS THAT MOVE\n"
            "ip-10-0-0-1.internal  3\n"
            "  WHY: it is the only ready pod of its\n"
            "       ReplicaSet\n");
}

TEST(TerminalLog, ShowsTheServersWarningsAsSentencesAndNoLogLine) {
  TerminalLog log;
  ::testing::internal::CaptureStderr();
  log.warn("the watch is right", {{"pod", "a"}});
  log.warn("API server warns", {{"text", "old"}});
  EXPECT_EQ(::testing::internal::GetCapturedStderr(),
            "kubectl stowage: warning: API server warns: \"old\"\n");
}

}  // namespace
}  // namespace stowage::kubectl
