// Reconfiguration: replaces profiles, features and backoffs between two decisions. A profile is
// identified by its scheduler name and keeps its number, so that pending binds and preemptions
// still find it. A removed profile is retired; if it is configured again, it gets its old number.
// Single-threaded; lives for one call.
#pragma once

#include <memory>
#include <vector>

#include "scheduling/cycle/event_handlers.h"
#include "scheduling/state/context.h"

namespace stowage::scheduling {

class Reconfiguration {
 public:
  // `context.options` holds the new options already.
  Reconfiguration(Context& context, EventHandlers& event_handlers)
      : context_(context), event_handlers_(event_handlers) {}
  void run();

 private:
  using Runners = std::vector<std::unique_ptr<ProfileRunner>>;  // by number

  [[nodiscard]] std::unique_ptr<ProfileRunner> runnerOf(const Profile& profile) const;
  Runners successors();
  void moveEntries(const Runners& successors);
  void install(Runners successors);

  Context& context_;
  EventHandlers& event_handlers_;
};

}  // namespace stowage::scheduling
