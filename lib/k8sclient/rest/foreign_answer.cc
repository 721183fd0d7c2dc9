#include "k8sclient/rest/foreign_answer.h"

#include <fmt/format.h>

#include <string_view>

#include "base/text.h"
#include "k8sclient/rest/protobuf.h"

namespace stowage::k8sclient {

namespace {

constexpr std::size_t kShownText = 200;

bool isOfApiServer(std::string_view type, bool success) {
  if (type.empty() || type == "application/json" || type.ends_with("+json")) return true;
  return type == kProtobuf || (type == "text/plain" && !success);
}

}  // namespace

std::string foreignAnswer(const HttpResponse& response) {
  const std::string* header = response.header("content-type");
  const bool redirect = response.status / 100 == 3;
  // Handle the most common response without parsing its header.
  if (!redirect && header != nullptr && *header == "application/json") return {};
  const std::string type =
      header == nullptr ? "" : base::lowerCase(base::trimmed(header->substr(0, header->find(';'))));
  if (!redirect && isOfApiServer(type, response.status / 100 == 2)) return {};
  std::string text =
      fmt::format("this is not a Kubernetes API server: it answers with HTTP {}", response.status);
  if (!type.empty()) text += fmt::format(", {}", base::utf8Prefix(type, kShownText));
  const auto add = [&](const char* name, const char* words) {
    const std::string* value = response.header(name);
    if (value != nullptr)
      text += fmt::format(", {} {}", words, base::utf8Prefix(*value, kShownText));
  };
  add("location", "a redirect to");
  add("server", "from");
  return text;
}

}  // namespace stowage::k8sclient
