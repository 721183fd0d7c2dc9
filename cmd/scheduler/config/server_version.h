// Which version of Kubernetes runs the API server, and whose version the scheduler follows.
//
// While a control plane is upgraded, API servers of two versions answer behind one address:
//
//   1.36 36 36 37 36 37 37 36 37 37 37 37 ... 37   follow 1.37
//                             └── only 1.37 ──┘
//
// The scheduler then changes its version once, and not with each answer. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/status.h"

namespace stowage::scheduler_cmd {

// 36 is 1.36. They differ for an API server with --emulated-version.
struct ServerMinors {
  int binary = 0;
  int emulated = 0;
  friend bool operator==(const ServerMinors&, const ServerMinors&) = default;
};

struct ServerVersion {
  ServerMinors minors;
  std::string name;  // "v1.36.3", or "v1.37.3 and emulates 1.36"
};

// The answer to GET /version. An error: this is no version of Kubernetes 1.
base::Result<ServerVersion> readServerVersion(std::string_view json);

// VersionChoice: not thread safe.
class VersionChoice {
 public:
  // `patience`: how long only servers of another version must have answered.
  explicit VersionChoice(base::Duration patience) : patience_(patience) {}

  // Records a server's answer. Returns true if the scheduler should switch to this version, as it
  // does for the first answer.
  bool answered(ServerMinors minors, base::SteadyTime now);
  [[nodiscard]] std::optional<ServerMinors> followed() const { return followed_; }

 private:
  const base::Duration patience_;
  std::optional<ServerMinors> followed_;
  // The candidate for the next version, if all recent answers had it.
  std::optional<ServerMinors> next_;
  base::SteadyTime next_since_;
  base::SteadyTime last_answer_;
};

}  // namespace stowage::scheduler_cmd
