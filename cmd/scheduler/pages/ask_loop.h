// askLoop() runs a function on the scheduling thread, between two scheduling decisions, and waits
// for its result. It may be called from any other thread.
#pragma once

#include <exception>
#include <future>
#include <memory>
#include <optional>
#include <stop_token>
#include <type_traits>
#include <utility>

#include "base/clock.h"
#include "base/log.h"
#include "scheduling/loop.h"
#include "serving/http_exchange.h"

namespace stowage::scheduler_cmd {

// Returns nullopt if the thread has ended or does not respond within `patience`. `ask` may run
// after this call has returned, so it must own everything that it uses.
template <typename Ask, typename Result = std::invoke_result_t<Ask, scheduling::Scheduler&>>
std::optional<Result> askLoop(scheduling::SchedulingLoop& loop, base::Duration patience, Ask ask) {
  auto answer = std::make_shared<std::promise<Result>>();
  std::future<Result> future = answer->get_future();
  std::stop_source stop;
  scheduling::Inspection look = [answer, ask = std::move(ask),
                                 token = stop.get_token()](scheduling::Scheduler& scheduler) {
    if (token.stop_requested()) return;
    try {
      answer->set_value(ask(scheduler));
    } catch (...) {
      answer->set_exception(std::current_exception());
    }
  };
  if (!loop.tryPush(std::move(look))) return std::nullopt;
  answer.reset();
  if (future.wait_for(patience) != std::future_status::ready) {
    stop.request_stop();
    return std::nullopt;
  }
  try {
    return future.get();
  } catch (const std::exception& error) {
    // This also happens if the loop ends before it has run the function.
    base::log().warn("the state could not be read", {{"error", error.what()}});
    return std::nullopt;
  }
}

inline serving::HttpReply plainReply(int status, const std::string& text) {
  return {status, "text/plain; charset=utf-8", text + "\n"};
}

// The reply when askLoop() has no result.
inline serving::HttpReply loopIsBusy() {
  return plainReply(503, "the scheduling thread is busy or has ended; try again");
}

}  // namespace stowage::scheduler_cmd
