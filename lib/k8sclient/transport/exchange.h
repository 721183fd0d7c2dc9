// Exchange: the hand-over between the thread that calls an HttpTransport and the threads of a
// library that works asynchronously. Kept alive by both, so that a caller may give up on an
// exchange that does not end; after that nothing of the caller's is touched any more.
//
// A streamed answer is handed over piece by piece without copying: the library's thread leaves a
// piece and returns, the caller's thread consumes it and then lets the library continue. That is
// the back-pressure. An answer that is not streamed is collected, up to a limit. Thread safety: all
// methods from any thread; the two groups below say from which they are meant.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <functional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "k8sclient/transport/http_transport.h"

namespace stowage::k8sclient {

class Exchange {
 public:
  Exchange(std::string request_body, std::size_t max_body, bool streaming)
      : request_body_(std::move(request_body)), max_body_(max_body), streaming_(streaming) {}

  // --- library's threads ---
  // Copies the next part of the request's body; 0 at its end.
  std::size_t readRequest(char* to, std::size_t size);
  // Receives a piece of the response body. Returns false if the piece was copied or dropped. If it
  // returns true, the piece must stay valid until another thread calls `release`, exactly once.
  bool takeAnswer(std::string_view piece, std::function<void()> release);
  void headersArrived(int status, std::vector<Header> headers);
  // Ends the exchange. `error` is empty on success.
  void finished(std::string error);

  // --- caller's thread ---
  struct Outcome {
    bool finished = false;
    bool headers = false;
    bool request_read = false;  // some of the request's body was handed to the library
    bool too_large = false;
    bool piece = false;  // a piece waits to be consumed
    std::string error;
  };
  // Waits until something that `ready` accepts has happened; false at `deadline` or `stop`.
  bool waitFor(base::SteadyTime deadline, const std::stop_token& stop,
               const std::function<bool(const Outcome&)>& ready);
  [[nodiscard]] Outcome outcome() const;
  // Passes the waiting piece, if any, to `on_data`. If that returns true, the library continues.
  bool consumePiece(const std::function<bool(std::string_view)>& on_data);
  // Discards all further data, and waits up to `grace` for the library to finish.
  void abandon(base::Duration grace);
  // Status and headers, with the body collected so far.
  HttpResponse takeResponse();
  [[nodiscard]] HttpResponse headers() const;

 private:
  mutable base::Mutex mutex_;
  std::condition_variable_any changed_;
  const std::string request_body_;
  std::size_t request_at_ GUARDED_BY(mutex_) = 0;
  const std::size_t max_body_;
  const bool streaming_;
  bool abandoned_ GUARDED_BY(mutex_) = false;
  Outcome outcome_ GUARDED_BY(mutex_);
  HttpResponse response_ GUARDED_BY(mutex_);
  std::string_view piece_ GUARDED_BY(mutex_);  // valid until release_ is called
  std::function<void()> release_ GUARDED_BY(mutex_);
};

}  // namespace stowage::k8sclient
