// HookStates is the operator's memory of pending hook calls, which it calls questions. It holds
// when each was first asked, which events were recorded for it, and with which shard a group's next
// reconcile begins. After a restart of the operator, timeouts start again and events may repeat.
// All methods are thread safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/symbols.h"

namespace stowage::statefulgroup {

class HookStates {
 public:
  // Returns true on the first call for a question, so that its event is recorded only once.
  bool begin(const std::string& question);
  // Returns when the question was first asked, which is `now` for a new one.
  base::WallTime since(const std::string& question, base::WallTime now);
  // Records a timeout. `goes` says whether the member is disrupted anyway. Returns true if that
  // outcome is new.
  bool late(const std::string& question, bool goes);
  // The status shows the agent's last answer while the operator has no time to ask again.
  void setLastAnswer(const std::string& question, const std::string& answer);
  [[nodiscard]] std::string lastAnswer(const std::string& question) const;
  // Forgets an answered question. Returns whether an event was recorded for it.
  bool end(const std::string& question);

  // Makes the next reconcile begin after this shard, which used up the time of the current one.
  void resumeAfterShard(const base::Symbol& group_uid, int shard);
  // The index of the shard with which the next reconcile begins.
  [[nodiscard]] int firstShard(const base::Symbol& group_uid, int shards) const;
  // Makes the next reconcile begin with the first shard again.
  void resetFirstShard(const base::Symbol& group_uid);

  // Records whether the pod's agent was slow or failed. If so, the shard's other agents are asked
  // first.
  void hadTrouble(const base::Symbol& pod_uid, bool had);
  // Returns a higher number for more recent trouble, and 0 if the last call went well.
  [[nodiscard]] std::uint64_t troubleOf(const base::Symbol& pod_uid) const;

  [[nodiscard]] std::size_t size() const;
  // No event tells when an entry is obsolete, so each map is cleared when it reaches this size.
  static constexpr std::size_t kMaxEntries = 4096;

 private:
  enum class Recorded : std::uint8_t { kNothing, kStays, kGoes };
  struct Question {
    std::optional<base::WallTime> since;
    std::string last_answer;
    bool begun = false;
    Recorded late = Recorded::kNothing;
  };

  Question& question(const std::string& text) REQUIRES(mutex_);

  mutable base::Mutex mutex_;
  std::map<std::string, Question> questions_ GUARDED_BY(mutex_);
  std::map<base::Symbol, int> behind_ GUARDED_BY(mutex_);  // by uid of the group
  std::uint64_t troubles_ GUARDED_BY(mutex_) = 0;
  std::map<base::Symbol, std::uint64_t> trouble_ GUARDED_BY(mutex_);  // by uid of the pod
};

}  // namespace stowage::statefulgroup
