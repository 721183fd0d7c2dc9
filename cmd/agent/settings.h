// Settings contains the hooks of spec.agent and the configuration of the preStop hook. The operator
// writes both into the pod's annotation stowage.dev/agent.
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
  std::vector<int> status_codes;  // The codes that mean success; 200 to 299 if empty.
  // Maps JSON pointers into the response to the shell patterns that their values must match.
  TextMap expect;
  std::vector<int> role_codes = {};  // Status codes that map to a role. They also mean success.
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
  std::vector<std::string> leader_roles;  // This is empty if the group has no switchover hook.
  int port = 0;  // The port of this member's agent, or 0 if the agent does not serve HTTP.
  std::string scheme;
};

struct Settings {
  std::map<std::string, Hook> hooks;  // The keys are the hook names in spec.agent.
  PreStopSettings pre_stop;
};

// PodFiles reads the pod's labels and annotations from a downward API volume. Every call reads the
// files again, because the kubelet updates them until the pod terminates. It is thread safe.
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
