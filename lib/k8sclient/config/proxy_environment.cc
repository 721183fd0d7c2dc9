#include "k8sclient/config/proxy_environment.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/parse_number.h"
#include "base/text.h"
#include "k8sclient/transport/proxy.h"

namespace stowage::k8sclient {

namespace {

// An address as bytes: 4 for IPv4, also when it is written as ::ffff:10.0.0.1, else 16.
struct IpAddress {
  std::array<std::uint8_t, 16> bytes{};
  int size = 0;
  friend bool operator==(const IpAddress&, const IpAddress&) = default;
};

std::optional<IpAddress> parseIp(const std::string& text) {
  IpAddress ip;
  if (inet_pton(AF_INET, text.c_str(), ip.bytes.data()) == 1) {
    ip.size = 4;
    return ip;
  }
  if (inet_pton(AF_INET6, text.c_str(), ip.bytes.data()) != 1) return std::nullopt;
  ip.size = 16;
  constexpr std::array<std::uint8_t, 12> kMapped{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
  if (!std::equal(kMapped.begin(), kMapped.end(), ip.bytes.begin())) return ip;
  IpAddress v4;
  std::copy_n(ip.bytes.begin() + kMapped.size(), 4, v4.bytes.begin());
  v4.size = 4;
  return v4;
}

bool isLoopback(const IpAddress& ip) {
  IpAddress v6;
  v6.bytes[15] = 1;
  v6.size = 16;
  return ip.size == 4 ? ip.bytes[0] == 127 : ip == v6;
}

struct Network {
  IpAddress ip;
  int prefix = 0;

  [[nodiscard]] bool contains(const IpAddress& other) const {
    if (other.size != ip.size) return false;
    for (int bit = 0; bit < prefix; ++bit) {
      const auto at = static_cast<std::size_t>(bit / 8);
      const int difference = ip.bytes[at] ^ other.bytes[at];
      if (((difference >> (7 - bit % 8)) & 1) != 0) return false;
    }
    return true;
  }
};

std::optional<Network> parseNetwork(const std::string& text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string::npos) return std::nullopt;
  const auto ip = parseIp(text.substr(0, slash));
  if (!ip) return std::nullopt;
  const auto prefix = base::parseNumber<int>(std::string_view(text).substr(slash + 1));
  if (!prefix || *prefix < 0 || *prefix > ip->size * 8) return std::nullopt;
  return Network{*ip, *prefix};
}

// Splits "host:port" or "[v6]:port". Any other text, such as a bare IPv6 address, is returned as
// the host with an empty port.
std::pair<std::string, std::string> splitHostPort(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string::npos) return {text, ""};
  if (text.front() == '[' && text[colon - 1] == ']') {
    return {text.substr(1, colon - 2), text.substr(colon + 1)};
  }
  if (text.find(':') != colon) return {text, ""};
  return {text.substr(0, colon), text.substr(colon + 1)};
}

// Whether one entry of NO_PROXY covers the server.
bool covers(const std::string& entry, const std::string& host, const std::optional<IpAddress>& ip,
            const std::string& port) {
  if (entry.empty()) return false;
  if (entry == "*") return true;
  if (const auto network = parseNetwork(entry)) return ip && network->contains(*ip);
  auto [name, only_port] = splitHostPort(entry);
  if (name.empty() || (!only_port.empty() && only_port != port)) return false;
  if (const auto address = parseIp(name)) return ip && *address == *ip;
  if (name.starts_with("*.")) name.erase(0, 1);
  if (name.front() == '.') return host.ends_with(name);
  return host == name || host.ends_with("." + name);
}

bool isExcepted(const Endpoint& endpoint, const std::string& no_proxy) {
  const std::string host = base::lowerCase(endpoint.host);
  const std::optional<IpAddress> ip = parseIp(host);
  if (host == "localhost" || (ip && isLoopback(*ip))) return true;
  for (std::size_t from = 0; from <= no_proxy.size();) {
    const std::size_t comma = std::min(no_proxy.find(',', from), no_proxy.size());
    const std::string entry =
        base::lowerCase(base::trimmed(std::string_view(no_proxy).substr(from, comma - from)));
    if (covers(entry, host, ip, endpoint.port)) return true;
    from = comma + 1;
  }
  return false;
}

}  // namespace

base::Result<std::string> proxyFromEnvironment(const Endpoint& endpoint,
                                               const Environment& environment) {
  const std::string upper = endpoint.scheme == "https" ? "HTTPS_PROXY" : "HTTP_PROXY";
  const auto valueOf = [&](const std::string& name) { return environment(name).value_or(""); };
  std::string name = upper;
  std::string value = valueOf(name);
  if (value.empty()) {
    name = base::lowerCase(upper);
    value = valueOf(name);
  }
  if (value.empty()) return std::string();
  std::string no_proxy = valueOf("NO_PROXY");
  if (no_proxy.empty()) no_proxy = valueOf("no_proxy");
  if (isExcepted(endpoint, no_proxy)) return std::string();
  if (value.find("://") == std::string::npos) value.insert(0, "http://");
  if (const auto proxy = parseProxy(value); !proxy) {
    return base::fail(proxy.error().withPrefix(fmt::format("environment variable {}", name)));
  }
  return value;
}

}  // namespace stowage::k8sclient
