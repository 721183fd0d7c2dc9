// Tests etcd members that disappear without leaving the cluster. They count toward the quorum until
// another member's agent removes them.
#include <gmock/gmock.h>

#include "integration/etcd_group/etcd_group_world.h"

namespace stowage::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::SizeIs;
using namespace std::chrono_literals;

class EtcdAbsenceIt : public EtcdGroupWorld {
 protected:
  std::string claimUid(const std::string& claim) {
    return getObject(cluster_, {"pvc", claim, "-n", ns_})["metadata"].value("uid", "");
  }
};

// The group is scaled from five to three members while it is hibernated (all pods are stopped).
// When it resumes, etcd still has five voters, of which three run. Until the other two are removed
// from etcd, one more failure would cost the quorum.
TEST_F(EtcdAbsenceIt, AMemberRemovedDuringHibernationLeavesTheCluster) {
  applyExample(1);
  awaitAll(1);
  setReplicas(5);
  awaitAll(1);
  ASSERT_THAT(voters(0), SizeIs(5)) << logs();
  startWriters(1);
  changeGroup(kGroup, {{"runPolicy", "Hibernated"}});
  await(kGroup, "Hibernated", "True/Hibernated");
  changeGroup(kGroup, {{"replicas", 3}});
  changeGroup(kGroup, {{"runPolicy", "Running"}});
  awaitAll(1);
  EXPECT_TRUE(waitFor([&] { return members(0).size() == 3; }, kPatience)) << logs();
  awaitRest(kGroup);
  EXPECT_THAT(voters(0), ElementsAre("etcd-0-0", "etcd-0-1", "etcd-0-2"));
  stopWritersAndReadBack();
}

TEST_F(EtcdAbsenceIt, AMemberThatLostItsVolumeJoinsWithANewOne) {
  applyExample(1);
  awaitAll(1);
  startWriters(1);
  changeGroup(kGroup, {{"recovery", {{"volumeLoss", "Replace"}}},
                       {"persistentVolumeClaimRetentionPolicy", {{"whenReplaced", "Delete"}}}});
  const std::string claim = "data-etcd-0-1";
  const std::string before = claimUid(claim);
  lost_volumes_.insert(before);
  const std::string volume =
      getObject(cluster_, {"pvc", claim, "-n", ns_})["spec"].value("volumeName", "");
  // A user deletes the volume, and then the member's pod is deleted too.
  ASSERT_EQ(cluster_.kubectl({"delete", "pv", volume, "--wait=false"}).exit_code, 0);
  const std::string pod = uids(kGroup).at("etcd-0-1");
  ASSERT_EQ(cluster_.kubectl({"delete", "pod", "etcd-0-1", "-n", ns_, "--wait=false"}).exit_code,
            0);
  awaitAnother("etcd-0-1", pod);
  awaitRest(kGroup);
  EXPECT_NE(claimUid(claim), before) << logs();
  EXPECT_THAT(voters(0), ElementsAre("etcd-0-0", "etcd-0-1", "etcd-0-2"));
  endPhase("a volume is lost", 10s);
  stopWritersAndReadBack();
}

}  // namespace
}  // namespace stowage::testing
