// Settings: the hooks of spec.agent, and what the preStop hook needs, as the operator writes them
// into the pod's annotation stowage.dev/agent. Plain values.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"

namespace stowage::agent {

using TextMap = std::map<std::string, std::string>;

struct HttpStep {
  std::string url;
  std::string method = "GET";
  std::string body;
  TextMap headers;
  TextMap header_files;
  std::string ca_file;
  std::vector<int> status_codes;     // empty: 200 to 299
  TextMap expect;                    // JSON pointer -> shell pattern
  std::vector<int> role_codes = {};  // status codes that name a role, and so also count as success
};

// A step is either a command or an HTTP request.
struct Step {
  std::vector<std::string> command;
  std::optional<HttpStep> http;
};

struct Hook {
  Step step;
  std::optional<Step> unless;
  std::chrono::seconds timeout{60};
  // These fields apply only to the role hook.
  std::string role_pointer;
  std::string term_pointer;
  TextMap names;
};

struct PreStopSettings {
  std::vector<std::string> leader_roles;  // empty: the group has no switchover
  int port = 0;                           // of the member's agent; 0: it does not speak HTTP
  std::string scheme;
};

struct Settings {
  std::map<std::string, Hook> hooks;  // by their names in the spec
  PreStopSettings pre_stop;
};

// The pod's labels and annotations, as files of the downward API. The kubelet keeps them up to date
// until the pod terminates, so every call reads them again. Thread safety: any thread.
class PodFiles {
 public:
  explicit PodFiles(std::string folder) : folder_(std::move(folder)) {}
  [[nodiscard]] base::Result<Settings> settings() const;
  // Returns the file's text without surrounding white space, or "" if the file is missing.
  [[nodiscard]] std::string text(std::string_view name) const;

 private:
  std::string folder_;
};

}  // namespace stowage::agent
