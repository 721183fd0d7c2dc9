// ExtenderQueue: pods whose attempt waits for HTTP extenders. One question is under way at a time,
// as such services expect; other pods are decided meanwhile. When the answer is there, or when the
// pod may ask, it is decided again from the start, on the cluster as it is then. Single-threaded;
// refers to the Context.
//
//            park()                   next()             attempted()
//   pod ──┬─────────► asked ─► answered ─────► deciding ─────────────► forgotten
//         │ another question            ▲         │ park()
//         │ is under way                │         └────► asked or waiting
//         └─────────► waiting ──────────┘
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_map>

#include "base/clock.h"
#include "scheduling/algorithm/decision.h"
#include "scheduling/extenders/extender_answers.h"
#include "scheduling/state/context.h"

namespace stowage::scheduling {

class ExtenderQueue {
 public:
  explicit ExtenderQueue(Context& context) : context_(context) {}

  // While this is true, no further pod that needs extenders is taken from the scheduling queue. The
  // limit exists because next() scans all parked pods.
  [[nodiscard]] bool full() const { return waiting_ >= kMaxWaiting; }
  // The queue is full, and this pod would have to wait in it as well.
  [[nodiscard]] bool fullFor(const kubeapi::Pod& pod) const;

  // Returns the next parked pod to decide, or null. Its answers stay until attempted() or end().
  QueuedPod* next();
  // Returns null if no extender has been asked in this attempt of the pod.
  [[nodiscard]] const ExtenderAnswers* answersFor(const Symbol& uid) const;
  // Returns when the pod's attempt began, or nullopt if the pod was never parked.
  [[nodiscard]] std::optional<base::SteadyTime> attemptStarted(const Symbol& uid) const;
  // Returns whether a cluster event has arrived since the extenders were asked about this pod.
  [[nodiscard]] bool overtaken(const Symbol& uid) const;

  // Parks the pod until the answer arrives. While another question is under way, the pod only
  // waits, and asks when it is decided again. Returns false if the question could not be sent.
  bool park(const QueuedPod& entry, AskExtenders ask, base::SteadyTime attempt_started);
  void answered(const ExtenderAnswer& answer);
  // Forgets the pod after a decision, unless it has been parked again.
  void attempted(const Symbol& uid);
  // The configuration has other extenders now: drops all answers. Parked pods ask again.
  void startOver();
  // Forgets the pod.
  void end(const Symbol& uid);

 private:
  static constexpr std::size_t kMaxWaiting = 256;
  enum class State : std::uint8_t {
    kWaiting,   // until it may ask
    kAsked,     // its question is under way
    kAnswered,  // can be decided again
    kDeciding,
  };
  struct ParkedPod {
    State state = State::kWaiting;
    ExtenderTopic topic = ExtenderTopic::kNodes;
    ShapeId shape = kNoShape;  // of `pod`
    kubeapi::PodPtr pod;       // as the extenders know it
    ExtenderAnswers answers;
    base::SteadyTime attempt_started{};
    std::uint64_t events = 0;  // Context::events when the last question was asked
  };
  void setState(ParkedPod& pod, State state);
  QueuedPod* firstIn(State wanted);

  Context& context_;
  std::unordered_map<Symbol, ParkedPod> pods_;  // by uid
  std::size_t waiting_ = 0;                     // pods in kWaiting
  std::size_t answered_ = 0;                    // pods in kAnswered
  std::optional<std::uint64_t> under_way_;      // number of the question
  std::uint64_t last_number_ = 0;
};

}  // namespace stowage::scheduling
