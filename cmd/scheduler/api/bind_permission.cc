#include "cmd/scheduler/api/bind_permission.h"

#include "input/read/object_kinds.h"

namespace stowage::scheduler_cmd {
namespace {

constexpr base::Duration kPermissionInterval = std::chrono::seconds(15);
// A single denial is tolerated, because some tools update a ClusterRoleBinding by deleting and
// recreating it.
constexpr int kRefusalsUntilUnready = 3;

constexpr const char* kBindReview =
    R"({"apiVersion":"authorization.k8s.io/v1","kind":"SelfSubjectAccessReview","spec":)"
    R"({"resourceAttributes":{"verb":"create","resource":"pods","subresource":"binding"}}})";

}  // namespace

void BindPermission::start() {
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (clock_.sleepFor(kPermissionInterval, stop)) ask(stop);
  });
}

void BindPermission::ask(const std::stop_token& stop) {
  k8sclient::CallOptions options;
  options.timeout = std::chrono::seconds(5);
  options.lane = k8sclient::CallOptions::Lane::kFast;  // It shares the connections of bindings.
  const auto answer = api_.create("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
                                  kBindReview, options, stop);
  if (!answer) return;
  const std::string_view status = input::jsonMember(*answer, "status");
  const std::string_view allowed = input::jsonMember(status, "allowed");
  if (allowed == "true") refusals_ = 0;
  if (allowed == "false" && refusals_ < kRefusalsUntilUnready) ++refusals_;
}

base::Status BindPermission::check() const {
  if (refusals_ < kRefusalsUntilUnready) return {};
  return {base::Code::kForbidden,
          "the scheduler may not create pods/binding; apply the chart again to restore its "
          "ClusterRoleBinding"};
}

}  // namespace stowage::scheduler_cmd
