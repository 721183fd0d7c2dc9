#include "hookserver/signed_token.h"

#include <openssl/core_names.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/param_build.h>

#include <algorithm>
#include <array>
#include <optional>

#include "k8sclient/config/base64.h"
#include "k8sclient/config/bounded_json.h"
#include "serving/openssl_pointers.h"

namespace stowage::hookserver {

namespace {

using Json = nlohmann::json;
template <typename T, auto Free>
using Owned = std::unique_ptr<T, serving::OpensslDeleter<Free>>;
using Number = Owned<BIGNUM, &BN_free>;

// A node's clock may be behind the API server's, which would refuse a new token.
constexpr double kClockSkewSeconds = 60;

struct Curve {
  const char* name;
  const char* algorithm;
};
constexpr std::array<Curve, 3> kCurves = {
    {{"P-256", "ES256"}, {"P-384", "ES384"}, {"P-521", "ES512"}}};

// Empty if it is malformed.
std::string fromBase64Url(std::string_view encoded) {
  if (encoded.find_first_of("+/=\r\n") != std::string_view::npos) return {};
  std::string text(encoded);
  std::replace(text.begin(), text.end(), '-', '+');
  std::replace(text.begin(), text.end(), '_', '/');
  text.append((4 - text.size() % 4) % 4, '=');
  return k8sclient::decodeBase64(text).value_or("");
}

std::string textMember(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get<std::string>() : std::string();
}

std::optional<double> numberMember(const Json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || !found->is_number()) return std::nullopt;
  return found->get<double>();
}

const unsigned char* bytesOf(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

Number bigNumber(std::string_view bytes) {
  return Number(BN_bin2bn(bytesOf(bytes), static_cast<int>(bytes.size()), nullptr));
}

std::shared_ptr<EVP_PKEY> publicKey(const char* type, OSSL_PARAM_BLD* builder) {
  const Owned<OSSL_PARAM, &OSSL_PARAM_free> parameters(OSSL_PARAM_BLD_to_param(builder));
  const Owned<EVP_PKEY_CTX, &EVP_PKEY_CTX_free> context(
      EVP_PKEY_CTX_new_from_name(nullptr, type, nullptr));
  EVP_PKEY* key = nullptr;
  if (!parameters || !context || EVP_PKEY_fromdata_init(context.get()) != 1 ||
      EVP_PKEY_fromdata(context.get(), &key, EVP_PKEY_PUBLIC_KEY, parameters.get()) != 1) {
    ERR_clear_error();
    return nullptr;
  }
  return {key, &EVP_PKEY_free};
}

std::optional<SigningKey> readSigningKey(const Json& entry) {
  const Owned<OSSL_PARAM_BLD, &OSSL_PARAM_BLD_free> builder(OSSL_PARAM_BLD_new());
  if (!builder) return std::nullopt;
  const auto decoded = [&](const char* name) { return fromBase64Url(textMember(entry, name)); };
  SigningKey key{textMember(entry, "kid"), {}, {}};
  if (textMember(entry, "kty") == "RSA") {
    const Number modulus = bigNumber(decoded("n"));
    const Number exponent = bigNumber(decoded("e"));
    if (!modulus || !exponent || BN_is_zero(modulus.get()) || BN_is_zero(exponent.get()))
      return std::nullopt;
    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_N, modulus.get());
    OSSL_PARAM_BLD_push_BN(builder.get(), OSSL_PKEY_PARAM_RSA_E, exponent.get());
    key.algorithm = "RS256";
    key.key = publicKey("RSA", builder.get());
  }
  for (const Curve& curve : kCurves) {
    if (textMember(entry, "kty") != "EC" || textMember(entry, "crv") != curve.name) continue;
    const std::string point = "\x04" + decoded("x") + decoded("y");  // uncompressed
    OSSL_PARAM_BLD_push_utf8_string(builder.get(), OSSL_PKEY_PARAM_GROUP_NAME, curve.name, 0);
    OSSL_PARAM_BLD_push_octet_string(builder.get(), OSSL_PKEY_PARAM_PUB_KEY, point.data(),
                                     point.size());
    key.algorithm = curve.algorithm;
    key.key = publicKey("EC", builder.get());
  }
  return key.key != nullptr ? std::optional(std::move(key)) : std::nullopt;
}

// A token has the two numbers of an ECDSA signature side by side; OpenSSL wants them in DER.
std::string ecdsaSignatureAsDer(std::string_view signature, const EVP_PKEY* key) {
  const auto half = static_cast<std::size_t>(EVP_PKEY_get_bits(key) + 7) / 8;
  if (signature.size() != 2 * half) return {};
  const Owned<ECDSA_SIG, &ECDSA_SIG_free> pair(ECDSA_SIG_new());
  Number r = bigNumber(signature.substr(0, half));
  Number s = bigNumber(signature.substr(half));
  if (!pair || !r || !s) return {};
  ECDSA_SIG_set0(pair.get(), r.release(), s.release());
  std::string der(static_cast<std::size_t>(std::max(i2d_ECDSA_SIG(pair.get(), nullptr), 0)), '\0');
  auto* out = reinterpret_cast<unsigned char*>(der.data());
  if (!der.empty()) i2d_ECDSA_SIG(pair.get(), &out);
  return der;
}

bool isSignedBy(const SigningKey& key, std::string_view content, std::string signature) {
  if (key.algorithm.starts_with("ES")) signature = ecdsaSignatureAsDer(signature, key.key.get());
  const std::string digest = "SHA" + key.algorithm.substr(2);
  const Owned<EVP_MD_CTX, &EVP_MD_CTX_free> context(EVP_MD_CTX_new());
  const bool valid = context &&
                     EVP_DigestVerifyInit_ex(context.get(), nullptr, digest.c_str(), nullptr,
                                             nullptr, key.key.get(), nullptr) == 1 &&
                     EVP_DigestVerify(context.get(), bytesOf(signature), signature.size(),
                                      bytesOf(content), content.size()) == 1;
  ERR_clear_error();  // TLS calls on this thread would otherwise see the error.
  return valid;
}

bool isForAudience(const Json& claims, std::string_view audience) {
  const auto found = claims.find("aud");
  // Iterating over a JSON string yields that string, so this handles both a string and an array.
  return found != claims.end() && !found->is_object() &&
         std::any_of(found->begin(), found->end(), [&](const Json& one) {
           return one.is_string() && one.get_ref<const std::string&>() == audience;
         });
}

tl::unexpected<base::Status> badToken(std::string why) {
  return base::fail(base::Code::kUnauthorized, std::move(why));
}

}  // namespace

base::Result<std::vector<SigningKey>> parseKeySet(std::string_view json) {
  const Json set = k8sclient::parseBoundedJson(json);
  std::vector<SigningKey> keys;
  if (const auto entries = set.find("keys"); entries != set.end()) {
    for (const Json& entry : *entries) {
      if (auto key = readSigningKey(entry)) keys.push_back(std::move(*key));
    }
  }
  if (keys.empty()) return base::fail(base::invalid("the answer has no RSA or ECDSA key"));
  return keys;
}

base::Result<std::string> verifyToken(std::string_view token, const std::vector<SigningKey>& keys,
                                      std::string_view audience, base::WallTime now) {
  if (std::count(token.begin(), token.end(), '.') != 2)
    return badToken("it is not a JSON Web Token");
  const std::size_t first = token.find('.');
  const std::size_t last = token.rfind('.');
  const Json header = k8sclient::parseBoundedJson(fromBase64Url(token.substr(0, first)));
  if (!header.is_object() || header.contains("crit")) return badToken("its header cannot be read");
  const std::string id = textMember(header, "kid");
  const auto is_named = [&](const SigningKey& key) { return id.empty() || key.id == id; };
  if (std::none_of(keys.begin(), keys.end(), is_named))
    return base::fail(base::Code::kNotFound, "the cluster does not have its key");
  // The key decides the algorithm, so that a token cannot choose "none".
  if (std::none_of(keys.begin(), keys.end(), [&](const SigningKey& key) {
        return is_named(key) && key.algorithm == textMember(header, "alg") &&
               isSignedBy(key, token.substr(0, last), fromBase64Url(token.substr(last + 1)));
      })) {
    return badToken("its signature is wrong");
  }
  const Json claims =
      k8sclient::parseBoundedJson(fromBase64Url(token.substr(first + 1, last - first - 1)));
  if (!isForAudience(claims, audience))
    return badToken("it is not for the audience " + std::string(audience));
  const double seconds = base::inSeconds(now.time_since_epoch());
  if (seconds >= numberMember(claims, "exp").value_or(0)) return badToken("it has expired");
  if (seconds + kClockSkewSeconds < numberMember(claims, "nbf").value_or(0))
    return badToken("it is not valid yet; check this node's clock");
  std::string subject = textMember(claims, "sub");
  if (subject.empty()) return badToken("it has no subject");
  return subject;
}

}  // namespace stowage::hookserver
