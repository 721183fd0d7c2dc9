// Tests how shell commands are quoted and joined, and how they get the flags that select the
// cluster.
#include "shell/command.h"

#include <gtest/gtest.h>

#include "shell/terminal.h"

namespace stowage::shell {

namespace {

TEST(ShellCommand, QuotesEveryWordThatIsNotALiteral) {
  EXPECT_EQ(kubectl("patch").flag("-p", "{}").arg("a b").inNamespace("x;y").text(),
            "kubectl patch 'a b' -n 'x;y' -p '{}'");
  EXPECT_EQ(kubectl("get").arg("it's\n").flag("--from=", "").savedAs("$f").text(),
            R"(kubectl get $'it\047s\012' --from='' > '$f')");
}

TEST(ShellCommand, IsEmptyIfANameWouldBeReadAsAFlag) {
  const Command deletion = kubectl("delete pod").arg("--all").inNamespace("bank");
  EXPECT_EQ(deletion.text(), "");
  EXPECT_EQ(kubectl("cordon n1").andThen(deletion).text(), "");
  EXPECT_EQ(kubectl("get pods").inNamespace("-A").text(), "");
  EXPECT_EQ(Command().flag("-p", "{}").text(), "");
}

TEST(ShellCommand, EachPartThatContactsTheClusterGetsItsFlags) {
  const Command drain = kubectl("cordon").arg("would").thenAlways(kubectl("drain").arg("and"));
  {
    Terminal terminal({{"--context", "--kube-context", "c"}});
    EXPECT_EQ(drain.text(), "kubectl cordon would --context=c; kubectl drain and --context=c");
    EXPECT_EQ(helm("list").savedAs("f").text(), "helm list --kube-context=c > f");
    EXPECT_EQ(Command("helm template .").pipedTo(kubectl("apply").flag("-f", "-")).text(),
              "helm template . | kubectl apply -f - --context=c");
  }
  EXPECT_EQ(drain.text(), "kubectl cordon would; kubectl drain and");
}

TEST(Terminal, RecognisesExactlyTheCommandsThatWerePrinted) {
  Terminal terminal;
  const std::string pods = kubectl("get pods").text();
  const std::string all_pods = kubectl("get pods -A").text();
  EXPECT_EQ(Terminal::firstCommandIn("see kubectl get pods -A or ask"), all_pods);
  EXPECT_EQ(Terminal::firstCommandIn("see kubectl get pods or ask"), pods);
  EXPECT_EQ(Terminal::firstCommandIn("see: kubectl get nodes"), "");
}

}  // namespace

}  // namespace stowage::shell
