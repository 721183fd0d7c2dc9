// KnownSpecs recognises the watch events in which a pod's spec has not changed. Kubelets cause most
// events by updating a status, and the spec and the managed fields are most of their text.
// It has a fixed size, keeps no pod alive, and is not thread safe.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "kubeapi/pod.h"

namespace stowage::kubeapi {

class KnownSpecs {
 public:
  // Returns a pod whose spec had the same hash as the spec in this line, or null. The caller must
  // check that it is the same pod and generation.
  PodPtr find(std::string_view line);
  // After find() has returned a pod, this is its line without the spec and the managed fields.
  [[nodiscard]] std::string_view rest() const { return rest_; }
  // Remembers the pod of the last line. A null pointer forgets it.
  void remember(const PodPtr& pod);

 private:
  struct Slot {
    std::size_t hash = 0;
    std::weak_ptr<const Pod> pod;
  };

  std::vector<Slot> slots_;
  std::size_t hash_ = 0;  // The hash of the spec in the last line, or 0 if none was found.
  std::string rest_;
};

}  // namespace stowage::kubeapi
