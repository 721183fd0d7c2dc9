// Checks that a real API server accepts examples/etcd and examples/etcd-tls without a warning, in a
// namespace that enforces the restricted Pod Security Standard.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>

#include "testing/controlplane/control_plane.h"
#include "testing/paths/checkout.h"

namespace stowage::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using Json = nlohmann::json;
using namespace std::chrono_literals;

class EtcdExampleIt : public ::testing::Test {
 protected:
  // Pass "-f" as `how` for a file, or "-k" for a directory with a kustomization.
  CommandResult apply(const std::string& path, const std::string& how = "-f") {
    return cluster_.kubectl({"apply", "--warnings-as-errors", how, sourcePath("") + path});
  }
  // Checks that the API server admits a pod that is built from the group's template.
  void createPod() {
    const CommandResult read = cluster_.kubectl({"get", "sfg", "etcd", "-n", "etcd", "-o", "json"});
    const Json spec = Json::parse(read.output)["spec"];
    Json pod = {{"apiVersion", "v1"},
                {"kind", "Pod"},
                {"metadata", {{"name", "etcd-0-0"}, {"namespace", "etcd"}}},
                {"spec", spec["template"]["spec"]}};
    pod["spec"]["volumes"].push_back(
        {{"name", "data"}, {"persistentVolumeClaim", {{"claimName", "data-etcd-0-0"}}}});
    const CommandResult made =
        cluster_.kubectlWithInput({"create", "--warnings-as-errors", "-f", "-"}, pod.dump());
    EXPECT_EQ(made.exit_code, 0) << made.output;
    (void)cluster_.kubectl({"delete", "pod", "etcd-0-0", "-n", "etcd", "--now"});
  }

  ControlPlane& cluster_ = ControlPlane::instance();
};

TEST_F(EtcdExampleIt, IsAcceptedWithoutAWarning) {
  const CommandResult defined = apply("lib/statefulgroup/crd/statefulgroups.stowage.dev.yaml");
  ASSERT_EQ(defined.exit_code, 0) << defined.output;
  // `kubectl get` fails until the API server serves the new CustomResourceDefinition.
  ASSERT_TRUE(waitFor([&] { return cluster_.kubectl({"get", "sfg", "-A"}).exit_code == 0; }, 60s));
  ASSERT_EQ(cluster_.kubectl({"create", "namespace", "etcd"}).exit_code, 0);
  ASSERT_EQ(
      cluster_
          .kubectl({"label", "namespace", "etcd", "pod-security.kubernetes.io/enforce=restricted",
                    "pod-security.kubernetes.io/warn=restricted"})
          .exit_code,
      0);
  const CommandResult access = apply("examples/etcd/access.yaml");
  EXPECT_EQ(access.exit_code, 0) << access.output;
  const CommandResult group = apply("examples/etcd/group.yaml");
  ASSERT_EQ(group.exit_code, 0) << group.output;
  createPod();
  const CommandResult tls = apply("examples/etcd-tls", "-k");
  ASSERT_EQ(tls.exit_code, 0) << tls.output;
  createPod();
  for (const auto& [how, path] : {std::pair("-k", "examples/etcd-tls/backup"),
                                  std::pair("-f", "examples/etcd/backup/restore.yaml")}) {
    const CommandResult job = cluster_.kubectl(
        {"apply", "--warnings-as-errors", "--dry-run=server", "-n", "etcd", how, sourcePath(path)});
    EXPECT_EQ(job.exit_code, 0) << job.output;
  }
  // The agent's service account may read the token signing keys, but has no other permissions.
  const auto can = [&](const char* verb, const char* what) {
    return cluster_
        .kubectl(
            {"auth", "can-i", verb, what, "-n", "etcd", "--as=system:serviceaccount:etcd:etcd"})
        .output;
  };
  EXPECT_THAT(can("get", "/openid/v1/jwks"), HasSubstr("yes"));
  EXPECT_THAT(can("create", "tokenreviews.authentication.k8s.io"), Not(HasSubstr("yes")));
  EXPECT_THAT(can("get", "secrets"), Not(HasSubstr("yes")));
  EXPECT_THAT(can("delete", "pods"), Not(HasSubstr("yes")));
}

std::set<std::string> allOf(const std::string& text, const char* pattern) {
  const std::regex wanted(pattern);
  std::set<std::string> found;
  for (auto match = std::sregex_iterator(text.begin(), text.end(), wanted);
       match != std::sregex_iterator(); ++match)
    found.insert((*match)[1]);
  return found;
}

TEST(EtcdTlsExample, TheScriptAndTheCertificateManifestHaveTheSameDnsNames) {
  namespace fs = std::filesystem;
  std::string folder = (fs::temp_directory_path() / "etcd_certificates_XXXXXX").string();
  ASSERT_NE(::mkdtemp(folder.data()), nullptr);
  const std::string example = sourcePath("examples/etcd-tls/");
  const CommandResult names = runCommand(
      {"sh", "-c", "cd \"$0\" && \"$1\" && openssl x509 -in tls.crt -noout -ext subjectAltName",
       folder, example + "certificates.sh"});
  const CommandResult manifest = runCommand({"cat", example + "certificate.yaml"});
  fs::remove_all(folder);
  ASSERT_EQ(names.exit_code, 0) << names.output;
  const std::set<std::string> made = allOf(names.output, "DNS:([^,\\s]+)");
  EXPECT_EQ(made.size(), 9U);
  EXPECT_EQ(made, allOf(manifest.output, "\\n  - \"?([^\"\\s]+)"));
}

}  // namespace
}  // namespace stowage::testing
