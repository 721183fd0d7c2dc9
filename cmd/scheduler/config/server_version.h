// Reads the API server's version, and decides when the scheduler switches to a new one.
//
// While a control plane is upgraded, API servers of two versions answer behind one address:
//
//   1.36 36 36 37 36 37 37 36 37 37 37 37 ... 37   follow 1.37
//                             └── only 1.37 ──┘
//
// The scheduler must switch only once, and not back and forth with each response. This file does no
// I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/status.h"

namespace stowage::scheduler_cmd {

// Minor versions, such as 36 for 1.36. The two differ if the API server has --emulated-version.
struct ServerMinors {
  int binary = 0;
  int emulated = 0;
  friend bool operator==(const ServerMinors&, const ServerMinors&) = default;
};

struct ServerVersion {
  ServerMinors minors;
  std::string name;  // "v1.36.3", or "v1.37.3 and emulates 1.36"
};

// Parses the response to GET /version. Fails unless it describes a version 1.x of Kubernetes.
base::Result<ServerVersion> readServerVersion(std::string_view json);

// VersionChoice decides which of the reported versions to follow. Not thread safe.
class VersionChoice {
 public:
  // The scheduler switches to a new version only after all responses have reported that version for
  // the duration `patience`.
  explicit VersionChoice(base::Duration patience) : patience_(patience) {}

  // Records the version in one response. Returns true if the scheduler should now switch to that
  // version, which is always the case for the first response.
  bool answered(ServerMinors minors, base::SteadyTime now);
  [[nodiscard]] std::optional<ServerMinors> followed() const { return followed_; }
  [[nodiscard]] bool isChanging() const { return next_.has_value(); }

 private:
  const base::Duration patience_;
  std::optional<ServerMinors> followed_;
  // The new version that all responses since next_since_ have reported, if there is one.
  std::optional<ServerMinors> next_;
  base::SteadyTime next_since_;
  base::SteadyTime last_answer_;
};

}  // namespace stowage::scheduler_cmd
