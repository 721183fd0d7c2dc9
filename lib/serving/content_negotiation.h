// What a client wants to be sent, by its Accept and Accept-Encoding headers (RFC 9110, 12.4 and
// 12.5). Pure functions, linear in the header; malformed parts are ignored.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace stowage::serving {

// The forms that metrics are served in.
enum class Exposition { kText, kOpenMetrics };

// OpenMetrics 1.0 only for clients that name and prefer it, as Prometheus does.
Exposition chooseExposition(std::string_view accept);

// The forms of the pages that Kubernetes' components have for people and programs.
enum class PageForm : std::uint8_t { kText, kJson, kYaml };

// Text for clients that accept any, JSON or YAML for those that name version, group and kind of the
// object (v=v1beta1;g=config.k8s.io;as=KIND); nullopt when the client accepts none of these. As
// apiserver pkg/endpoints/handlers/negotiation and pkg/server/statusz, v0.36.3.
std::optional<PageForm> choosePage(std::string_view accept, std::string_view kind);

bool acceptsGzip(std::string_view accept_encoding);

}  // namespace stowage::serving
