#include "cmd/scheduler/api/claim_finalizer.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>

#include "k8sclient/rest/protobuf.h"
#include "kubeapi/resource_claims.h"

namespace stowage::scheduler_cmd {
namespace {

constexpr std::string_view kProtobufMagic{"k8s\0", 4};
// Tags of fields that have a length: the field's number times 8, plus 2.
constexpr char kTypeMetaTag = 0x0a;   // of runtime.Unknown
constexpr char kRawTag = 0x12;        // of runtime.Unknown
constexpr char kMetadataTag = 0x0a;   // of ResourceClaim
constexpr char kVersionTag = 0x32;    // of ObjectMeta
constexpr char kFinalizerTag = 0x72;  // of ObjectMeta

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

// Protobuf merges a second metadata into the first: it replaces the version and extends the list.
std::optional<std::string> withClaimFinalizer(std::string_view in, std::string_view version) {
  if (!in.starts_with(kProtobufMagic)) return std::nullopt;
  in.remove_prefix(kProtobufMagic.size());
  const auto type = takeProtobufField(kTypeMetaTag, in);
  const auto claim = takeProtobufField(kRawTag, in);
  if (!type || !claim) return std::nullopt;
  const std::string metadata =
      protobufField(kVersionTag, version) + protobufField(kFinalizerTag, kubeapi::kClaimFinalizer);
  return std::string(kProtobufMagic) + protobufField(kTypeMetaTag, *type) +
         protobufField(kRawTag, std::string(*claim) + protobufField(kMetadataTag, metadata));
}

}  // namespace

bool finalizerNeedsUpdate(const scheduling::ObjectWrite& write, const k8sclient::ApiError& error) {
  const auto* change = std::get_if<scheduling::SetClaimFinalizers>(
      std::get_if<scheduling::ClaimWrite>(&write.change));
  return change != nullptr && error.http_status == 422 &&
         error.message.find("field is immutable") != std::string::npos &&
         std::ranges::count(change->finalizers, kubeapi::kClaimFinalizer, &base::Symbol::view) > 0;
}

k8sclient::ApiResult<std::string> addFinalizerByUpdate(k8sclient::ApiClient& api,
                                                       const std::string& path,
                                                       std::string_view resource_version,
                                                       const k8sclient::CallOptions& options,
                                                       const std::stop_token& stop) {
  auto claim = api.call(k8sclient::Method::kGet, path, {}, k8sclient::kProtobuf, options, stop);
  if (!claim) {
    // The server's words are protobuf too.
    if (const int status = claim.error().http_status; status != 0)
      claim.error().message = "cannot get the claim: HTTP " + std::to_string(status);
    return claim;
  }
  if (const auto body = withClaimFinalizer(*claim, resource_version))
    return api.call(k8sclient::Method::kPut, path, *body, k8sclient::kProtobuf, options, stop);
  k8sclient::ApiError error;
  error.message = "the API server has not sent the claim as protobuf";
  return tl::unexpected(std::move(error));
}

}  // namespace stowage::scheduler_cmd
