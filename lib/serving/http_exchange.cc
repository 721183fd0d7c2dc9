#include "serving/http_exchange.h"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <optional>
#include <utility>

#include "base/log.h"
#include "base/parse_number.h"
#include "base/text.h"
#include "serving/content_negotiation.h"
#include "serving/gzip.h"

namespace stowage::serving {

namespace {

constexpr std::string_view kEndOfHead = "\r\n\r\n";
// A packet: below it there is nothing to win.
constexpr std::size_t kMinGzipBytes = 1400;

constexpr std::size_t kMaxRequestLine = 8192;

const char* reasonPhrase(int status) {
  static const std::map<int, const char*> kPhrases = {{200, "OK"},
                                                      {202, "Accepted"},
                                                      {400, "Bad Request"},
                                                      {401, "Unauthorized"},
                                                      {403, "Forbidden"},
                                                      {404, "Not Found"},
                                                      {405, "Method Not Allowed"},
                                                      {406, "Not Acceptable"},
                                                      {409, "Conflict"},
                                                      {413, "Content Too Large"},
                                                      {414, "URI Too Long"},
                                                      {429, "Too Many Requests"},
                                                      {431, "Request Header Fields Too Large"},
                                                      {500, "Internal Server Error"},
                                                      {503, "Service Unavailable"},
                                                      {504, "Gateway Timeout"}};
  const auto found = kPhrases.find(status);
  return found == kPhrases.end() ? "Error" : found->second;
}

bool isTokenCharacter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view("!#$%&'*+-.^_`|~").find(c) != std::string_view::npos;
}

bool isVisible(char c) { return c == '\t' || (c >= ' ' && c != '\x7f'); }

// The head reduced to what serving needs, or the status to refuse it with. Only a few headers
// count: what is ignored (ranges, expectations, forms) needs no limits of its own.
struct CheckedHead {
  int refuse = 0;
  std::string_view method;
  std::string_view target;
  std::string_view authorization;
  std::string_view accept;
  std::size_t may_have_body = 0;  // so many bytes
  bool put = false;
  std::size_t body = 0;
  bool gzip = false;
};

int checkRequestLine(std::string_view line, std::size_t post_bytes, CheckedHead& checked) {
  if (line.size() > kMaxRequestLine) return 414;
  const std::size_t first = line.find(' ');
  const std::size_t last = line.rfind(' ');
  if (first == std::string_view::npos || first == 0 || last == first) return 400;
  const std::string_view method = line.substr(0, first);
  const std::string_view target = line.substr(first + 1, last - first - 1);
  const std::string_view version = line.substr(last + 1);
  if (version != "HTTP/1.1" && version != "HTTP/1.0") return 400;
  if (!std::all_of(method.begin(), method.end(), isTokenCharacter)) return 400;
  const bool plain = std::all_of(target.begin(), target.end(),
                                 [](char c) { return c > ' ' && c < '\x7f' && c != '#'; });
  if (target.empty() || target.front() != '/' || !plain) return 400;
  checked.method = method;
  checked.target = target;
  const bool served = method == "GET" || method == "HEAD" || method == "PUT";
  return served || (method == "POST" && post_bytes > 0) ? 0 : 405;
}

// nullopt: no number, or more than is read.
std::optional<std::size_t> bodyLength(std::string_view value, std::size_t limit) {
  const auto bytes = base::parseNumber<std::size_t>(value);
  return bytes && *bytes <= limit ? bytes : std::nullopt;
}

int checkLength(std::string_view value, bool repeated, CheckedHead& checked) {
  const auto bytes = bodyLength(value, checked.may_have_body);
  if (!bytes) return 413;
  if (repeated) return 400;
  checked.body = *bytes;
  return 0;
}

int checkHeader(std::string_view line, std::set<std::string>& seen, CheckedHead& checked) {
  const std::size_t colon = line.find(':');
  if (colon == std::string_view::npos || colon == 0) return 400;
  const std::string_view raw_name = line.substr(0, colon);
  std::string_view value = line.substr(colon + 1);
  if (!std::all_of(raw_name.begin(), raw_name.end(), isTokenCharacter) ||
      !std::all_of(value.begin(), value.end(), isVisible)) {
    return 400;
  }
  value = base::trimmed(value);
  const std::string name = base::lowerCase(raw_name);
  if (name == "transfer-encoding") return 413;
  if (name == "content-length") return checkLength(value, !seen.insert(name).second, checked);
  if (name == "accept-encoding") checked.gzip = acceptsGzip(value);
  const bool repeated = !seen.insert(name).second;
  if (repeated && (name == "authorization" || name == "host")) return 400;
  if (name == "authorization") checked.authorization = value;
  if (name == "accept" && !repeated) checked.accept = value;
  return 0;
}

CheckedHead checkHead(std::string_view head, std::size_t post_bytes) {
  CheckedHead checked;
  if (!head.ends_with(kEndOfHead)) {
    checked.refuse = 400;
    return checked;
  }
  head.remove_suffix(2);
  std::set<std::string> seen;
  std::size_t lines = 0;
  while (!head.empty()) {
    const std::size_t end = head.find("\r\n");
    const std::string_view line = head.substr(0, end);
    head.remove_prefix(end + 2);
    if (lines == 0) {
      checked.refuse = checkRequestLine(line, post_bytes, checked);
      checked.put = line.starts_with("PUT ");
      checked.may_have_body = checked.put                 ? HttpExchange::kMaxBodyBytes
                              : line.starts_with("POST ") ? post_bytes
                                                          : 0;
    } else {
      checked.refuse = checkHeader(line, seen, checked);
    }
    if (checked.refuse == 0 && ++lines > HttpExchange::kMaxHeaders + 1) checked.refuse = 431;
    if (checked.refuse != 0) return checked;
  }
  return checked;
}

// What of the text behind the head is the call's body. A PUT brings one line.
std::string_view takeBody(std::string_view body, CheckedHead& checked) {
  if (body.size() < checked.body) {
    checked.refuse = 400;
    return {};
  }
  body = body.substr(0, checked.body);
  if (!checked.put) return body;
  while (body.ends_with('\n') || body.ends_with('\r')) body.remove_suffix(1);
  if (!std::all_of(body.begin(), body.end(), isVisible)) checked.refuse = 400;
  return body;
}

// A '%' without two hexadecimal digits stays as it is.
std::string percentDecoded(std::string_view text, bool plus_is_blank) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = text[i] == '%' && i + 2 < text.size()
                          ? base::parseNumber<unsigned char>(text.substr(i + 1, 2), 16)
                          : std::nullopt;
    if (byte) {
      out.push_back(static_cast<char>(*byte));
      i += 2;
    } else {
      out.push_back(plus_is_blank && text[i] == '+' ? ' ' : text[i]);
    }
  }
  return out;
}

// What stands before the first `separator`. `text` keeps what follows it.
std::string_view takeUntil(std::string_view& text, char separator) {
  const std::string_view before = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(before.size() + 1, text.size()));
  return before;
}

HttpCall httpCallOf(const CheckedHead& checked, std::string_view body) {
  HttpCall call;
  call.method = checked.method;
  std::string_view rest = checked.target;
  call.path = percentDecoded(takeUntil(rest, '?'), false);
  while (!rest.empty()) {
    std::string_view value = takeUntil(rest, '&');
    const std::string_view name = takeUntil(value, '=');
    if (!name.empty()) call.query.emplace(percentDecoded(name, true), percentDecoded(value, true));
  }
  call.authorization = checked.authorization;
  call.body = body;
  call.accept = checked.accept;
  return call;
}

void compressReply(HttpReply& reply) {
  std::string packed = gzipped(reply.body);
  if (packed.empty()) return;
  reply.body = std::move(packed);
  reply.headers.emplace("Content-Encoding", "gzip");
  reply.headers.emplace("Vary", "Accept-Encoding");
}

std::string replyText(const HttpReply& reply, bool with_body) {
  std::string out = fmt::format(
      "HTTP/1.1 {} {}\r\nContent-Type: {}\r\nContent-Length: {}\r\nConnection: close\r\n"
      "X-Content-Type-Options: nosniff\r\nCache-Control: no-cache, private\r\n",
      reply.status, reasonPhrase(reply.status), reply.content_type, reply.body.size());
  for (const auto& [name, value] : reply.headers) {
    // A line break in a value would begin another header.
    if (std::all_of(value.begin(), value.end(), isVisible))
      out += fmt::format("{}: {}\r\n", name, value);
  }
  out += "\r\n";
  if (with_body) out += reply.body;
  return out;
}

}  // namespace

HttpExchange::HttpExchange(HttpHandler handler, std::size_t post_bytes, bool puts)
    : handler_(std::move(handler)), post_bytes_(post_bytes), puts_(puts) {}

std::size_t HttpExchange::headEnd(std::string_view received, std::size_t checked) {
  const std::size_t overlap = kEndOfHead.size() - 1;
  const std::size_t found = received.find(kEndOfHead, checked > overlap ? checked - overlap : 0);
  return found == std::string_view::npos ? found : found + kEndOfHead.size();
}

std::size_t HttpExchange::bodyBytes(std::string_view head, std::size_t post_bytes) {
  const CheckedHead checked = checkHead(head, post_bytes);
  return checked.refuse == 0 ? checked.body : 0;
}

std::string HttpExchange::answer(std::string_view request) const {
  const std::string_view head = request.substr(0, headEnd(request));
  if (head.size() > kMaxHeadBytes) return plainAnswer(431);
  CheckedHead checked = checkHead(head, post_bytes_);
  if (checked.refuse == 0 && checked.put && !puts_) checked.refuse = 405;
  std::string_view body;
  if (checked.refuse == 0) body = takeBody(request.substr(head.size()), checked);
  if (checked.refuse != 0)
    return plainAnswer(checked.refuse, fmt::format("GET, HEAD{}{}", puts_ ? ", PUT" : "",
                                                   post_bytes_ > 0 ? ", POST" : ""));
  try {
    HttpReply reply = handler_(httpCallOf(checked, body));
    if (checked.gzip && reply.body.size() >= kMinGzipBytes) compressReply(reply);
    return replyText(reply, checked.method != "HEAD");
  } catch (const std::exception& error) {
    base::log().error(
        "a handler failed",
        {{"path", checked.target.substr(0, checked.target.find('?'))}, {"error", error.what()}});
    return plainAnswer(500);
  }
}

std::string HttpExchange::plainAnswer(int status, std::string_view allow) {
  HttpReply reply;
  reply.status = status;
  reply.body = fmt::format("{}\n", reasonPhrase(status));
  if (status == 405) reply.headers.emplace("Allow", allow);
  return replyText(reply, true);
}

}  // namespace stowage::serving
