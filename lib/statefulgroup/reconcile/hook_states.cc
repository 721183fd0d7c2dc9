#include "statefulgroup/reconcile/hook_states.h"

#include <utility>

namespace stowage::statefulgroup {

HookStates::Question& HookStates::question(const std::string& text) {
  if (questions_.size() >= kMaxEntries && !questions_.contains(text)) questions_.clear();
  return questions_[text];
}

bool HookStates::begin(const std::string& text) {
  const base::MutexLock lock(mutex_);
  return !std::exchange(question(text).begun, true);
}

base::WallTime HookStates::since(const std::string& text, base::WallTime now) {
  const base::MutexLock lock(mutex_);
  Question& waiting = question(text);
  if (!waiting.since) waiting.since = now;
  return *waiting.since;
}

bool HookStates::late(const std::string& text, bool goes) {
  const base::MutexLock lock(mutex_);
  const Recorded what = goes ? Recorded::kGoes : Recorded::kStays;
  return std::exchange(question(text).late, what) != what;
}

void HookStates::setLastAnswer(const std::string& text, const std::string& answer) {
  const base::MutexLock lock(mutex_);
  question(text).last_answer = answer;
}

std::string HookStates::lastAnswer(const std::string& text) const {
  const base::MutexLock lock(mutex_);
  const auto found = questions_.find(text);
  return found == questions_.end() ? std::string() : found->second.last_answer;
}

bool HookStates::end(const std::string& text) {
  const base::MutexLock lock(mutex_);
  const auto found = questions_.find(text);
  if (found == questions_.end()) return false;
  const bool recorded = found->second.begun || found->second.late != Recorded::kNothing;
  questions_.erase(found);
  return recorded;
}

void HookStates::resumeAfterShard(const base::Symbol& group_uid, int shard) {
  const base::MutexLock lock(mutex_);
  if (behind_.size() >= kMaxEntries && !behind_.contains(group_uid)) behind_.clear();
  behind_[group_uid] = shard;
}

int HookStates::firstShard(const base::Symbol& group_uid, int shards) const {
  const base::MutexLock lock(mutex_);
  const auto found = behind_.find(group_uid);
  return found == behind_.end() || shards <= 0 ? 0 : (found->second + 1) % shards;
}

void HookStates::resetFirstShard(const base::Symbol& group_uid) {
  const base::MutexLock lock(mutex_);
  behind_.erase(group_uid);
}

void HookStates::hadTrouble(const base::Symbol& pod_uid, bool had) {
  const base::MutexLock lock(mutex_);
  if (!had) {
    trouble_.erase(pod_uid);
    return;
  }
  if (trouble_.size() >= kMaxEntries && !trouble_.contains(pod_uid)) trouble_.clear();
  trouble_[pod_uid] = ++troubles_;
}

std::uint64_t HookStates::troubleOf(const base::Symbol& pod_uid) const {
  const base::MutexLock lock(mutex_);
  const auto found = trouble_.find(pod_uid);
  return found == trouble_.end() ? 0 : found->second;
}

std::size_t HookStates::size() const {
  const base::MutexLock lock(mutex_);
  return questions_.size() + behind_.size() + trouble_.size();
}

}  // namespace stowage::statefulgroup
