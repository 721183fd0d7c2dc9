// Registers the name DefaultBinder. The Binder interface in ports.h does the actual binding.
#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

PluginDefinition defineDefaultBinder() {
  using enum ExtensionPoint;
  return {{.name = "DefaultBinder", .points = {kBind}, .upstream_default = true}};
}

}  // namespace stowage::scheduling
