// RenderedObjects is a fixture that stores StatefulGroups in the API server. It also creates the
// objects that the operator renders for them, such as pods, claims and Services.
#pragma once

#include <string>
#include <vector>

#include "integration/statefulgroup/group_api.h"
#include "kubeapi/decode.h"
#include "statefulgroup/names.h"
#include "statefulgroup/render/pod_renderer.h"
#include "statefulgroup/render/rendered_object.h"
#include "statefulgroup/revision.h"

namespace stowage::testing {

inline const k8sclient::ResourceType kPods{"", "v1", "pods"};
inline const k8sclient::ResourceType kClaims{"", "v1", "persistentvolumeclaims"};
inline const k8sclient::ResourceType kServices{"", "v1", "services"};
inline const k8sclient::ResourceType kBudgets{"policy", "v1", "poddisruptionbudgets"};
inline const k8sclient::ResourceType kRevisions{"apps", "v1", "controllerrevisions"};

class RenderedObjects : public GroupApi {
 protected:
  // Creates the group in the API server, so that it has a uid and the server's defaults.
  kubeapi::StatefulGroup stored(const Json& spec_patch, const std::string& name = "db");
  // Returns a copy of the group with another pod template, without updating the API server.
  kubeapi::StatefulGroup changed(kubeapi::StatefulGroup group, const Json& pod_template);
  static statefulgroup::Revision revisionOf(const kubeapi::StatefulGroup& group,
                                            const std::string& name = "db-x",
                                            std::int64_t number = 1);
  // Creates the object, by default as a dry run. If the server refuses it, the test fails and the
  // result is null.
  Json accepted(const k8sclient::ResourceType& type, const std::string& json, bool dry_run = true);
};

// Returns the unit tests' spec kEverything as a spec patch. Its priorityClassName fields are
// removed, because those PriorityClasses do not exist in this cluster.
Json everything();

}  // namespace stowage::testing
