// Fuzzes the input that unauthenticated clients can send to the servers: HTTP requests and tokens.
#include <algorithm>
#include <string>

#include "fuzz/fuzz_target.h"
#include "hookserver/signed_token.h"
#include "serving/http_exchange.h"

namespace stowage {
namespace {

using serving::HttpExchange;

constexpr std::size_t kPostBytes = 1000;

STOWAGE_FUZZ_TARGET(http_request) {
  const std::size_t head = HttpExchange::headEnd(input);
  const HttpExchange exchange(
      [&](const serving::HttpCall& call) {
        if (!call.path.starts_with('/')) fuzz::broken("a path is not absolute", input);
        if (call.body.size() > HttpExchange::bodyBytes(input.substr(0, head), kPostBytes))
          fuzz::broken("a handler gets more body than the connection reads", input);
        return serving::HttpReply{200, "text/plain", "body", {{"Location", call.path}}};
      },
      kPostBytes);
  const std::string answer = exchange.answer(input);
  if (!answer.starts_with("HTTP/1.1 ") || answer.starts_with("HTTP/1.1 5"))
    fuzz::broken("a request gets no proper answer", input);
  const std::string_view body = std::string_view(answer).substr(HttpExchange::headEnd(answer));
  if (answer.starts_with("HTTP/1.1 200") && !body.empty() && body != "body")
    fuzz::broken("a request has changed where the answer's head ends", input);
}

// The first line is a key set, and the rest is a token. No corpus file has a valid signature, so
// every token must be refused.
STOWAGE_FUZZ_TARGET(signed_token) {
  const std::size_t line = std::min(input.find('\n'), input.size());
  const auto keys = hookserver::parseKeySet(input.substr(0, line));
  if (!keys) return;
  const std::string_view token = input.substr(std::min(line + 1, input.size()));
  if (hookserver::verifyToken(token, *keys, "audience", base::WallTime()))
    fuzz::broken("a token without a signature is accepted", input);
}

}  // namespace
}  // namespace stowage
