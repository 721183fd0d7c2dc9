// In place: whether a running pod can be changed to another revision without being recreated, and
// the writes that do it. Pure functions of both revisions as they are rendered for this member: an
// override of another shard changes nothing here but the name of the revision.
//
// The API server allows these changes of a running pod (pkg/apis/core/validation/validation.go,
// ValidatePodUpdate and ValidatePodResize, v1.36.3): labels and annotations, images, additional
// tolerations, cpu and memory within the pod's QoS class. Some of them would have no effect in the
// pod, which is recreated for them: the image of an init container, and labels or amounts from
// which a container has variables.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/status.h"
#include "statefulgroup/render/pod_renderer.h"

namespace stowage::statefulgroup {

struct InPlaceChange {
  // If none of these is set, the pods only differ in the revision's name.
  bool metadata = false;        // labels and annotations beside that name
  bool users_metadata = false;  // some of them are not the operator's own
  bool users_annotations = false;
  bool images = false;
  bool tolerations = false;
  bool resources = false;  // through pods/resize, which a node may defer or refuse
  // The change restarts containers, and the member is unavailable meanwhile.
  bool restarts_containers = false;
  // A container that keeps running gets another memory limit.
  bool memory_limit = false;
  // The key of a changed annotation that looks like the checksum of a configuration, if any.
  std::string checksum;
  // The first field for which the pod has to be recreated ("spec.containers[main].command"). Empty:
  // everything can be changed in place.
  std::string recreate_field;

  [[nodiscard]] bool possible() const { return recreate_field.empty(); }
  // Returns whether more changes than the operator's own labels and annotations.
  [[nodiscard]] bool changesTemplate() const {
    return users_metadata || images || tolerations || resources;
  }
};

// `from.revision` is the pod's current revision.
InPlaceChange inPlaceChange(const PodInputs& from, const Revision& to);

// A JSON merge patch of the pod or of one of its subresources. It has the uid and resourceVersion
// of the pod that it was computed from, so the API server refuses it if the pod has changed.
struct PodPatch {
  std::string subresource;  // "resize", or empty
  std::string json;
};

// Returns the next patch towards revision `to`, or nullopt when the pod has reached it. The resize
// comes first. The revision label changes with the last patch, so a pod with that label is
// complete. Call it again with each response, or with the live pod after a crash. An error means
// that the pod must be recreated.
base::Result<std::optional<PodPatch>> nextInPlacePatch(const PodInputs& from, const Revision& to,
                                                       std::string_view live_pod);

// A merge patch with the labels and annotations that only pods of `to` have, without the revision's
// name: the pod keeps its revision. Policies that are newer than the pod may require them in every
// write.
std::string newMetadataPatch(const PodInputs& from, const Revision& to);

}  // namespace stowage::statefulgroup
