#include "cmd/scheduler/server_version.h"

#include <charconv>
#include <nlohmann/json.hpp>

#include "base/text.h"

namespace stowage::scheduler_cmd {
namespace {

using Json = nlohmann::json;

std::string textOf(const Json& object, const char* field) {
  const auto found = object.find(field);
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

}  // namespace

base::Result<ServerVersion> readServerVersion(std::string_view json) {
  const Json answer = Json::parse(json, nullptr, false);
  if (answer.is_object() && textOf(answer, "major") == "1") {
    const std::string minor = textOf(answer, "minor");  // "36", or "36+" with changes of a provider
    ServerVersion version;
    const auto [at, error] =
        std::from_chars(minor.data(), minor.data() + minor.size(), version.minor);
    if (error == std::errc() && at != minor.data() && version.minor > 0) {
      version.name = base::utf8Prefix(textOf(answer, "gitVersion"), 64);
      if (version.name.empty()) version.name = "v1." + minor;
      return version;
    }
  }
  return base::fail(base::Code::kInternal,
                    "no version of Kubernetes 1: " + base::jsonString(base::utf8Prefix(json, 80)));
}

bool VersionChoice::answered(int minor, base::SteadyTime now) {
  // An API server that did not answer may have had the old version.
  const bool silence = now - last_answer_ > patience_ / 2;
  last_answer_ = now;
  if (followed_ == minor) {
    next_.reset();
    return false;
  }
  if (followed_) {
    if (next_ != minor || silence) {
      next_ = minor;
      next_since_ = now;
    }
    if (now - next_since_ < patience_) return false;
  }
  followed_ = minor;
  next_.reset();
  return true;
}

}  // namespace stowage::scheduler_cmd
