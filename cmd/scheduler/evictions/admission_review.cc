#include "cmd/scheduler/evictions/admission_review.h"

#include <vector>

#include "input/read/object_kinds.h"
#include "kubeapi/json_out.h"
#include "kubeapi/json_scan.h"

namespace stowage::scheduler_cmd {
namespace {

constexpr std::string_view kAdmissionVersion = "admission.k8s.io/v1";

bool isWholeObject(std::string_view json) {
  kubeapi::JsonScan scan(json);
  while (scan.next()) scan.value();
  return scan.ok() && scan.isObject();
}

template <typename Write>
std::string reviewJson(const EvictionRequest& request, bool allowed, const Write& write) {
  std::string body;
  kubeapi::JsonOut out(body);
  out.element([&] {
    out.text("apiVersion", kAdmissionVersion);
    out.text("kind", "AdmissionReview");
    out.present("response", [&] {
      out.text("uid", request.uid);
      out.flagAlways("allowed", allowed);
      write(out);
    });
  });
  return body;
}

}  // namespace

base::Result<EvictionRequest> decodeEvictionRequest(std::string_view body) {
  using input::jsonMember;
  using input::textMember;
  const std::string_view request = jsonMember(body, "request");
  EvictionRequest decoded{textMember(request, "uid"), textMember(request, "namespace"), {}};
  if (!isWholeObject(body) || textMember(body, "apiVersion") != kAdmissionVersion ||
      decoded.uid.empty())
    return base::fail(base::invalid(
        "the body must be an AdmissionReview of admission.k8s.io/v1 with a request.uid"));
  if (textMember(request, "subResource") == "eviction") decoded.pod = textMember(request, "name");
  // kubectl drain --dry-run=server sets only the field in deleteOptions.
  const std::string_view options = jsonMember(jsonMember(request, "object"), "deleteOptions");
  decoded.dry_run = jsonMember(request, "dryRun") == "true" ||
                    kubeapi::JsonScan(jsonMember(options, "dryRun")).next();
  return decoded;
}

std::string allowingReview(const EvictionRequest& request, std::string_view warning) {
  return reviewJson(request, true, [&](kubeapi::JsonOut& out) {
    if (!warning.empty()) out.texts("warnings", std::vector{std::string(warning)});
  });
}

// Denies the eviction with 429, because clients retry an eviction only after that code.
// retryAfterSeconds is omitted: client-go would then retry inside the call, which blocks one of the
// evicting controller's workers.
std::string refusingReview(const EvictionRequest& request, std::string_view message) {
  return reviewJson(request, false, [&](kubeapi::JsonOut& out) {
    out.present("status", [&] {
      out.number("code", 429);
      out.text("reason", "TooManyRequests");
      out.text("message", message);
    });
  });
}

}  // namespace stowage::scheduler_cmd
