#include "k8sclient/transport/answer_reader.h"

#include <boost/beast/http/error.hpp>
#include <limits>
#include <utility>

#include "base/text.h"

namespace stowage::k8sclient {
namespace {

namespace beast_http = boost::beast::http;
using boost::beast::error_code;

constexpr std::uint32_t kHeaderLimit = 64 << 10;
constexpr std::size_t kUsualHeaders = 8;

}  // namespace

TransportError errorOf(Io io, Phase phase, const std::string& detail) {
  switch (io) {
    case Io::kTimeout:
      return {base::Code::kTimeout, phase, "no complete answer in time"};
    case Io::kWoken:
      return {base::Code::kCancelled, phase, "stopped"};
    case Io::kEnd:
      return {base::Code::kUnavailable, phase, "the server closed the connection"};
    default:
      return {base::Code::kUnavailable, phase, detail.empty() ? "connection lost" : detail};
  }
}

HttpResponse AnswerReader::headers() {
  HttpResponse response;
  response.status = static_cast<int>(parser_->get().result_int());
  response.headers.reserve(kUsualHeaders);
  for (const auto& field : parser_->get()) {
    response.headers.emplace_back(
        base::lowerCase({field.name_string().data(), field.name_string().size()}),
        std::string(field.value().data(), field.value().size()));
  }
  return response;
}

std::optional<TransportError> AnswerReader::readHeaders() {
  for (;;) {
    while (!parser_->is_header_done()) {
      if (auto error = advance(Phase::kSent)) return error;
    }
    if (parser_->get().result_int() / 100 != 1) return std::nullopt;
    renew();
  }
}

void AnswerReader::renew() {
  parser_.emplace();
  tried_unread_ = false;
  parser_->header_limit(kHeaderLimit);
  // Disable the parser's body limit, since send() has its own and watches have none. Boost 1.74
  // rejects boost::none as a limit when the body arrives after the header.
  parser_->body_limit(std::numeric_limits<std::uint64_t>::max());
  parser_->eager(true);
}

std::optional<TransportError> AnswerReader::advance(Phase phase) {
  // The bytes read together with a 1xx response may already contain the next response.
  if (!std::exchange(tried_unread_, true) && !lane_.unread.empty()) return parse(phase);
  const Io io = lane_.connection.read(lane_.unread);
  if (io == Io::kEnd) {
    error_code error;
    if (parser_->got_some()) parser_->put_eof(error);
    if (parser_->is_done() && !error) return std::nullopt;
  }
  if (io != Io::kDone) return errorOf(io, phase, lane_.connection.error());
  saw_bytes_ = true;
  return parse(phase);
}

std::optional<TransportError> AnswerReader::parse(Phase phase) {
  error_code error;
  const std::size_t used = parser_->put(boost::asio::buffer(lane_.unread), error);
  lane_.unread.erase(0, used);
  // The parser has no limit for a chunk's header or for trailers.
  if (lane_.unread.size() > kHeaderLimit)
    return TransportError{base::Code::kUnavailable, phase, "malformed answer: a line without end"};
  if (!error || error == beast_http::error::need_more) return std::nullopt;
  return TransportError{base::Code::kUnavailable, phase, "malformed answer: " + error.message()};
}

}  // namespace stowage::k8sclient
