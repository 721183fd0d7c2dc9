// ComponentPages: /statusz and /flagz, as Kubernetes' own components serve them (apiserver
// pkg/server/statusz and pkg/server/flagz, v0.36.3): what runs here since when, and what it was
// started with. Text for people; an object of config.k8s.io/v1beta1 for programs that ask for it by
// name. Thread safety: handlers from any thread. Ownership: the clock outlives the handler.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/clock.h"
#include "serving/http_exchange.h"

namespace stowage::serving {

struct ComponentStatus {
  std::string component;  // "stowage-scheduler"
  std::string version;
  std::string compiler;
  // Returns the emulated Kubernetes version. It is null if the program emulates none.
  std::function<std::string()> emulation;
  base::WallTime started;
  std::function<std::vector<std::string>()> paths;  // what is served
};
HttpHandler statuszHandler(ComponentStatus status, base::Clock& clock);

// `flags`: names without dashes, and values as they are in use.
HttpHandler flagzHandler(std::string component, std::map<std::string, std::string> flags);

}  // namespace stowage::serving
