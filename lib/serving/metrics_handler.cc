// In its own file: a server without metrics links no prometheus-cpp.
#include "serving/content_negotiation.h"
#include "serving/https_server.h"

namespace stowage::serving {

HttpHandler metricsHandler(const MetricsRegistry& registry) {
  return [&registry](const HttpCall& call) {
    const Exposition form = chooseExposition(call.accept);
    HttpReply reply;
    reply.content_type = std::string(MetricsRegistry::contentType(form));
    reply.body = registry.render(form);
    return reply;
  };
}

}  // namespace stowage::serving
