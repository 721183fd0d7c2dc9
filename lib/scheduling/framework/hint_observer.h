// HintObserver: is called with the duration of each queueing hint. Implemented by the metrics.
#pragma once

#include <string_view>

#include "base/clock.h"
#include "scheduling/framework/plugin_id.h"

namespace stowage::scheduling {

class HintObserver {
 public:
  virtual ~HintObserver() = default;
  // `event` must be a string literal. `queue` is true if the hint was to requeue the pod.
  virtual void hinted(PluginId plugin, std::string_view event, bool queue, base::Duration time) = 0;
};

}  // namespace stowage::scheduling
