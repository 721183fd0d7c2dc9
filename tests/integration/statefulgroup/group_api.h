// GroupApi is a fixture that installs the StatefulGroup CustomResourceDefinition in a real
// kube-apiserver, and provides an administrator's client.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <nlohmann/json.hpp>
#include <string>

#include "base/clock.h"
#include "k8sclient/rest/rest_api_client.h"
#include "testing/controlplane/control_plane.h"

namespace stowage::testing {

using Json = nlohmann::json;

inline const k8sclient::ResourceType kGroups{"stowage.dev", "v1alpha1", "statefulgroups"};

class GroupApi : public ::testing::Test {
 protected:
  static void SetUpTestSuite();
  void SetUp() override;

  // Returns a StatefulGroup manifest with a minimal spec, merged with `spec_patch` (RFC 7386).
  [[nodiscard]] Json group(const std::string& name, const Json& spec_patch = Json::object()) const;

  [[nodiscard]] std::string pathOf(const k8sclient::ResourceType& type,
                                   const std::string& name = {},
                                   const std::string& subresource = {}) const {
    return k8sclient::resourcePath(type, ns_, name, subresource);
  }
  // Creates the object, optionally as a dry run. Returns the object as the server would store it.
  k8sclient::ApiResult<Json> create(const k8sclient::ResourceType& type, const Json& object,
                                    bool dry_run);
  k8sclient::ApiResult<Json> patch(const std::string& path, const Json& patch,
                                   bool dry_run = false);
  k8sclient::ApiResult<Json> get(const std::string& path);

  ControlPlane& cluster_ = ControlPlane::instance();
  base::SystemClock clock_;
  std::unique_ptr<k8sclient::RestApiClient> api_;
  std::string ns_;
};

}  // namespace stowage::testing
