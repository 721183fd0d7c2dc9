#include "cmd/scheduler/api/claim_update.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "k8sclient/rest/protobuf.h"
#include "kubeapi/resource_claims.h"

namespace stowage::scheduler_cmd {
namespace {

constexpr std::string_view kProtobufMagic{"k8s\0", 4};
// The tags of length-delimited protobuf fields. Each is the field's number times 8, plus 2.
constexpr char kTypeMetaTag = 0x0a;     // in runtime.Unknown
constexpr char kRawTag = 0x12;          // in runtime.Unknown
constexpr char kMetadataTag = 0x0a;     // in ResourceClaim
constexpr char kSpecTag = 0x12;         // in ResourceClaim
constexpr char kStatusTag = 0x1a;       // in ResourceClaim
constexpr char kReservedForTag = 0x12;  // in ResourceClaimStatus
// This and the next three are in ResourceClaimConsumerReference.
constexpr char kApiGroupTag = 0x0a;
constexpr char kResourceTag = 0x1a;
constexpr char kNameTag = 0x22;
constexpr char kUidTag = 0x2a;
constexpr char kVersionTag = 0x32;    // in ObjectMeta
constexpr char kFinalizerTag = 0x72;  // in ObjectMeta

std::string protobufField(char tag, std::string_view value) {
  std::string out(1, tag);
  std::size_t size = value.size();
  for (; size >= 0x80; size >>= 7U) out += static_cast<char>(size | 0x80U);
  out += static_cast<char>(size);
  out += value;
  return out;
}

std::optional<std::string_view> takeProtobufField(char tag, std::string_view& in) {
  if (!in.starts_with(tag)) return std::nullopt;
  std::size_t size = 0;
  for (std::size_t i = 1; i < std::min<std::size_t>(in.size(), 5); ++i) {
    const std::size_t byte = static_cast<unsigned char>(in[i]);
    size |= (byte & 0x7fU) << (7 * (i - 1));
    if (byte >= 0x80) continue;
    const std::string_view rest = in.substr(i + 1);
    if (size > rest.size()) break;
    in = rest.substr(size);
    return rest.substr(0, size);
  }
  return std::nullopt;
}

template <typename Change>
const Change* claimChangeOf(const scheduling::ObjectWrite& write) {
  return std::get_if<Change>(std::get_if<scheduling::ClaimWrite>(&write.change));
}

std::optional<std::string> withConsumers(std::string_view claim,
                                         const std::vector<kubeapi::ClaimConsumer>& consumers) {
  const auto metadata = takeProtobufField(kMetadataTag, claim);
  const auto spec = takeProtobufField(kSpecTag, claim);
  auto rest = takeProtobufField(kStatusTag, claim);
  if (!metadata || !spec || !rest) return std::nullopt;
  std::string status;
  while (!rest->empty()) {
    const char tag = rest->front();
    const auto field = takeProtobufField(tag, *rest);
    if (!field || (tag & 0x87) != 2) return std::nullopt;
    if (tag != kReservedForTag) status += protobufField(tag, *field);
  }
  for (const kubeapi::ClaimConsumer& each : consumers) {
    status += protobufField(kReservedForTag, protobufField(kApiGroupTag, each.api_group.view()) +
                                                 protobufField(kResourceTag, each.resource.view()) +
                                                 protobufField(kNameTag, each.name.view()) +
                                                 protobufField(kUidTag, each.uid.view()));
  }
  return protobufField(kMetadataTag, *metadata) + protobufField(kSpecTag, *spec) +
         protobufField(kStatusTag, status) + std::string(claim);
}

// Changes are appended as a second `metadata` field, which protobuf merges into the first. That
// replaces the resourceVersion and extends the list of finalizers.
std::optional<std::string> changedClaim(std::string_view in, const scheduling::ObjectWrite& write) {
  if (!in.starts_with(kProtobufMagic)) return std::nullopt;
  in.remove_prefix(kProtobufMagic.size());
  const auto type = takeProtobufField(kTypeMetaTag, in);
  const auto stored = takeProtobufField(kRawTag, in);
  if (!type || !stored) return std::nullopt;
  std::optional<std::string> claim(*stored);
  std::string metadata = protobufField(kVersionTag, write.resource_version);
  if (const auto* status = claimChangeOf<scheduling::SetClaimStatus>(write)) {
    claim = withConsumers(*stored, status->reserved_for);
  } else {
    metadata += protobufField(kFinalizerTag, kubeapi::kClaimFinalizer);
  }
  if (!claim) return std::nullopt;
  return std::string(kProtobufMagic) + protobufField(kTypeMetaTag, *type) +
         protobufField(kRawTag, *claim + protobufField(kMetadataTag, metadata));
}

}  // namespace

bool needsUpdate(const scheduling::ObjectWrite& write, const k8sclient::ApiError& error) {
  const auto says = [&](int status, std::string_view words) {
    return error.http_status == status && error.message.find(words) != std::string::npos;
  };
  const bool immutable =
      says(422, "field is immutable") || says(422, "cannot be modified once set");
  // A patch can also appear to change the device data in the claim's status. That data is stored as
  // raw bytes too, and only the driver may change it.
  if (const auto* status = claimChangeOf<scheduling::SetClaimStatus>(write))
    return status->allocate == nullptr && !status->deallocate &&
           (immutable || says(422, "resourceclaims/driver") || says(403, "resourceclaims/driver"));
  const auto* change = claimChangeOf<scheduling::SetClaimFinalizers>(write);
  return change != nullptr && immutable &&
         std::ranges::count(change->finalizers, kubeapi::kClaimFinalizer, &base::Symbol::view) > 0;
}

k8sclient::ApiResult<std::string> updateClaim(k8sclient::ApiClient& api, const std::string& path,
                                              const scheduling::ObjectWrite& write,
                                              const k8sclient::CallOptions& options,
                                              const std::stop_token& stop) {
  // Remove "/status" from the path for the GET, because the scheduler has no permission to get that
  // subresource.
  const std::string whole = claimChangeOf<scheduling::SetClaimStatus>(write) == nullptr
                                ? path
                                : path.substr(0, path.rfind('/'));
  auto claim = api.call(k8sclient::Method::kGet, whole, {}, k8sclient::kProtobuf, options, stop);
  if (!claim) {
    // Replace the server's error message, which is encoded as protobuf and therefore unreadable.
    if (const int status = claim.error().http_status; status != 0)
      claim.error().message = "cannot get the claim: HTTP " + std::to_string(status);
    return claim;
  }
  if (const auto body = changedClaim(*claim, write))
    return api.call(k8sclient::Method::kPut, path, *body, k8sclient::kProtobuf, options, stop);
  k8sclient::ApiError error;
  error.message = "the API server has not sent the claim as protobuf";
  return tl::unexpected(std::move(error));
}

}  // namespace stowage::scheduler_cmd
