#include "k8sclient/transport/cpprest_exchange.h"

#include <openssl/err.h>

#include <cstdint>
#include <limits>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"

namespace stowage::k8sclient {

namespace {

namespace http = web::http;
namespace streams = concurrency::streams;

// A stream buffer on which reads and writes fail. RequestBody and AnswerBody override only the
// operations that cpprestsdk needs.
class ClosedStreamBuffer : public streams::details::streambuf_state_manager<std::uint8_t> {
 public:
  using Base = streams::details::streambuf_state_manager<std::uint8_t>;
  explicit ClosedStreamBuffer(std::ios_base::openmode mode) : Base(mode) {}

  bool can_seek() const override { return false; }
  bool has_size() const override { return false; }
  size_t buffer_size(std::ios_base::openmode) const override { return 0; }
  void set_buffer_size(size_t, std::ios_base::openmode) override {}
  size_t in_avail() const override { return 0; }
  pos_type getpos(std::ios_base::openmode) const override { return failed(); }
  pos_type seekpos(pos_type, std::ios_base::openmode) override { return failed(); }
  pos_type seekoff(off_type, std::ios_base::seekdir, std::ios_base::openmode) override {
    return failed();
  }
  bool acquire(std::uint8_t*&, size_t&) override { return false; }
  void release(std::uint8_t*, size_t) override {}

 protected:
  using Base::_putn;
  pplx::task<int_type> _putc(std::uint8_t) override { return end(); }
  pplx::task<size_t> _putn(const std::uint8_t*, size_t) override { return none(); }
  pplx::task<int_type> _bumpc() override { return end(); }
  int_type _sbumpc() override { return traits::eof(); }
  pplx::task<int_type> _getc() override { return end(); }
  int_type _sgetc() override { return traits::eof(); }
  pplx::task<int_type> _nextc() override { return end(); }
  pplx::task<int_type> _ungetc() override { return end(); }
  pplx::task<size_t> _getn(std::uint8_t*, size_t) override { return none(); }
  size_t _scopy(std::uint8_t*, size_t) override { return 0; }
  pplx::task<bool> _sync() override { return pplx::task_from_result(true); }
  std::uint8_t* _alloc(size_t) override { return nullptr; }
  void _commit(size_t) override {}

 private:
  static pos_type failed() { return static_cast<pos_type>(traits::eof()); }
  static pplx::task<int_type> end() { return pplx::task_from_result<int_type>(traits::eof()); }
  static pplx::task<size_t> none() { return pplx::task_from_result<size_t>(0); }
};

class RequestBody final : public ClosedStreamBuffer {
 public:
  explicit RequestBody(std::shared_ptr<Exchange> exchange)
      : ClosedStreamBuffer(std::ios_base::in), exchange_(std::move(exchange)) {}

 protected:
  pplx::task<size_t> _getn(std::uint8_t* to, size_t size) override {
    return pplx::task_from_result(exchange_->readRequest(reinterpret_cast<char*>(to), size));
  }

 private:
  const std::shared_ptr<Exchange> exchange_;
};

class AnswerBody final : public ClosedStreamBuffer {
 public:
  explicit AnswerBody(std::shared_ptr<Exchange> exchange)
      : ClosedStreamBuffer(std::ios_base::out), exchange_(std::move(exchange)) {}

 protected:
  using ClosedStreamBuffer::_putn;
  pplx::task<size_t> _putn(const std::uint8_t* data, size_t count) override {
    // The library reads the length of a chunk as a signed int and passes a negative one on.
    if (count > static_cast<std::size_t>(std::numeric_limits<int>::max())) {
      return pplx::task_from_exception<size_t>(std::runtime_error("malformed chunk length"));
    }
    const pplx::task_completion_event<size_t> done;
    const std::string_view piece(reinterpret_cast<const char*>(data), count);
    const bool kept = exchange_->takeAnswer(piece, [done, count] { done.set(count); });
    return kept ? pplx::create_task(done) : pplx::task_from_result(count);
  }

 private:
  const std::shared_ptr<Exchange> exchange_;
};

// The library reports an OpenSSL error as its bare packed number.
std::string textOf(const http::http_exception& error) {
  std::string text = error.what();
  const int code = error.error_code().value();
  if (text.find("SSL") == std::string::npos || code == 0) return text;
  const char* reason = ERR_reason_error_string(static_cast<unsigned long>(code));
  if (reason != nullptr) text.append(": ").append(reason);
  return text;
}

std::vector<Header> headersOf(const http::http_response& response) {
  std::vector<Header> headers;
  for (const auto& [name, value] : response.headers()) {
    headers.emplace_back(base::lowerCase(name), value);
  }
  return headers;
}

// Passes the task's result to `next`, or its error to the exchange. Every exception must be caught,
// because cpprestsdk terminates the process if a task's error is never observed.
template <typename Task, typename Next>
void observe(const std::shared_ptr<Exchange>& exchange, const Task& task, Next&& next) {
  try {
    next(task.get());
  } catch (const http::http_exception& error) {
    exchange->finished(textOf(error));
  } catch (const std::exception& error) {
    exchange->finished(error.what());
  } catch (...) {
    exchange->finished("unknown error of the HTTP library");
  }
}

}  // namespace

streams::istream requestStream(const std::shared_ptr<Exchange>& exchange) {
  const streams::streambuf<std::uint8_t> body(std::make_shared<RequestBody>(exchange));
  return body.create_istream();
}

streams::ostream answerStream(const std::shared_ptr<Exchange>& exchange) {
  const streams::streambuf<std::uint8_t> body(std::make_shared<AnswerBody>(exchange));
  return body.create_ostream();
}

void startExchange(http::client::http_client& client, const http::http_request& request,
                   const pplx::cancellation_token& token,
                   const std::shared_ptr<Exchange>& exchange) {
  client.request(request, token).then([exchange](const pplx::task<http::http_response>& task) {
    observe(exchange, task, [&](const http::http_response& response) {
      exchange->headersArrived(response.status_code(), headersOf(response));
      // content_ready() holds the response alive until its last byte was written to our stream.
      response.content_ready().then([exchange](const pplx::task<http::http_response>& end) {
        observe(exchange, end,
                [&](const http::http_response& /*done*/) { exchange->finished({}); });
      });
    });
  });
}

}  // namespace stowage::k8sclient
