// Tests preemptions during which the cluster changes, and victims that cannot be deleted.
#include "unit/scheduling/preemption/preemption_fixture.h"

namespace stowage::testing {
namespace {

class EvictionsTest : public PreemptionTest {
 protected:
  void SetUp() override {
    h.add(node("n"));
    h.add(running("guarded", "n", "2"));
  }
  // Answers all pending evictions. The API server refuses to delete "guarded", and deletes the
  // other victims.
  void answerAll() {
    for (; answered_ < h.evictor.evictions.size(); ++answered_) {
      const std::string name = h.evictor.evictions[answered_].victim.name.str();
      if (name == "guarded") {
        evictionDone(answered_, WriteOutcome::kFailed, "denied by policy");
      } else {
        evictionDone(answered_);
        h.remove(h.seen(name));
      }
    }
  }

 private:
  std::size_t answered_ = 0;
};

TEST_F(EvictionsTest, ANodeAddedWhileTheNominationIsWrittenSparesTheVictims) {
  h.add(wanting("high", "3", 100));
  h.settle();
  ASSERT_EQ(h.evictor.nominations.size(), 1U);
  h.add(node("m"));
  nominationDone();
  expectVictims({});
  h.settle();
  EXPECT_EQ(h.boundTo("high"), "m");
}

TEST_F(EvictionsTest, VictimsAreEvictedIfANewNodeIsAlreadyFull) {
  h.add(wanting("high", "3", 100));
  h.settle();
  h.add(node("m"));
  h.add(running("other", "m", "4", 200));
  nominationDone();
  expectVictims({"guarded"});
}

TEST_F(EvictionsTest, ANodeAddedWhileVictimsAreDeletedIsUsed) {
  h.add(wanting("high", "3", 100));
  h.settle();
  nominationDone();
  h.add(node("m"));
  h.settle();
  EXPECT_THAT(h.binder.requests, IsEmpty()) << "held until the calls are answered";
  evictionDone(0);
  h.settle();
  EXPECT_EQ(h.boundTo("high"), "m");
}

TEST_F(EvictionsTest, OtherPodsAreNotEvictedRepeatedlyIfOneVictimCannotBeDeleted) {
  h.add(running("first", "n", "2"));
  h.add(wanting("high", "4", 100));
  h.settle();
  nominationDone();
  answerAll();
  // One failure may be temporary, so the scheduler preempts a second time.
  h.add(running("second", "n", "2"));
  h.advance(1s);
  h.settle();
  ASSERT_EQ(h.evictor.nominations.size(), 2U);
  nominationDone();
  answerAll();
  h.add(running("third", "n", "2"));
  h.advance(1s);
  EXPECT_EQ(h.settle(), 0) << "the back-off grows";
  h.advance(1s);
  EXPECT_EQ(h.settle(), 1);
  EXPECT_EQ(h.evictor.nominations.size(), 2U);
  // The policy may have changed by now, so the scheduler tries again.
  h.advance(6min);
  h.settle();
  EXPECT_EQ(h.evictor.nominations.size(), 3U);
}

}  // namespace
}  // namespace stowage::testing
