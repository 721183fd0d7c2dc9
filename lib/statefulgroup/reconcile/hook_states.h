// HookStates: what the operator remembers about the agents that it asks: since when it asks a
// question, which events it has recorded about that, and with which shard the next reconcile of a
// group begins. After a restart of the operator all timeouts start again, and events may be
// repeated. Thread safety: all methods from any thread.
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
  // An event says that the question is asked: true the first time.
  bool begin(const std::string& question);
  // Since when the agent has not agreed; a new question starts now.
  base::WallTime since(const std::string& question, base::WallTime now);
  // The timeout has passed, and the member is disrupted all the same (`goes`) or stays: true the
  // first time for either.
  bool late(const std::string& question, bool goes);
  // The status shows the agent's last answer while the operator has no time to ask again.
  void setLastAnswer(const std::string& question, const std::string& answer);
  [[nodiscard]] std::string lastAnswer(const std::string& question) const;
  // The question is answered, and forgotten: true if an event was recorded about it.
  bool end(const std::string& question);

  // Agents of that shard used up the time of a reconcile: the next one begins behind the shard.
  void beginBehind(const base::Symbol& group_uid, int shard);
  // The index of the shard with which the next reconcile begins.
  [[nodiscard]] int firstShard(const base::Symbol& group_uid, int shards) const;
  // No agent used up the time.
  void beginAnywhere(const base::Symbol& group_uid);

  // The agent of that pod was slow or failed (`had`): other agents of its shard are asked first.
  void hadTrouble(const base::Symbol& pod_uid, bool had);
  // The more recent the trouble, the higher. 0: the agent answered the last time.
  [[nodiscard]] std::uint64_t troubleOf(const base::Symbol& pod_uid) const;

  [[nodiscard]] std::size_t size() const;
  // No event tells when a question is dropped or a group is deleted. Above this number of either,
  // all are forgotten.
  static constexpr std::size_t kMost = 4096;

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
