// Tests which certificates of a CA bundle make a server trusted. The result must be the same as
// with kubectl, which uses Go's crypto/x509.
#include <gmock/gmock.h>

#include "unit/k8sclient/transport/transport_test.h"

namespace stowage::k8sclient {

using testing::answerJson;
using testing::AuthorityOptions;
using testing::ScriptedServer;
using testing::TestAuthority;
using testing::TestCertificate;

class TrustAnchorsTest : public TransportTest {
 protected:
  // Sends a request to a server with this certificate. Returns the error, or an empty string on
  // success.
  static std::string connect(const TestCertificate& server_certificate, const std::string& ca_pem) {
    testing::ServerOptions options;
    options.tls = server_certificate;
    ScriptedServer server(options);
    server.onRequest(answerJson(200, "{}"));
    const auto transport = transportTo(tlsEndpoint(server, ca_pem));
    if (transport == nullptr) return "no transport";
    const auto answer = transport->send(getRequest("/"), kLong, {});
    return answer ? "" : answer.error().message;
  }
  static TestCertificate withChain(TestCertificate leaf, const TestAuthority& intermediate) {
    leaf.cert_pem += intermediate.pem();
    return leaf;
  }
  static AuthorityOptions below(const TestAuthority& root) {
    AuthorityOptions options;
    options.issuer = &root;
    return options;
  }

  const std::vector<std::string> here_{"127.0.0.1"};
  const TestAuthority root_{"company-root"};
  const TestAuthority intermediate_{"kubernetes", below(root_)};
};

INSTANTIATE_TEST_SUITE_P(Both, TrustAnchorsTest, ::testing::ValuesIn(allTransports()), kindName);

TEST_P(TrustAnchorsTest, AnIntermediateCaIsTrustedWithoutItsRoot) {
  const TestCertificate server = intermediate_.server(here_);
  EXPECT_EQ(connect(server, intermediate_.pem()), "");
  EXPECT_EQ(connect(withChain(server, intermediate_), intermediate_.pem()), "");
  EXPECT_EQ(connect(withChain(server, intermediate_), root_.pem()), "");
}

TEST_P(TrustAnchorsTest, AServerIsTrustedIfTheBundleHasItsOwnCertificate) {
  const TestCertificate server = intermediate_.server(here_);
  EXPECT_EQ(connect(server, server.cert_pem), "");
}

TEST_P(TrustAnchorsTest, TwoCasWithTheSameNameAreBothTrustedDuringARotation) {
  for (const bool old_identifiers : {false, true}) {
    for (const bool new_identifiers : {false, true}) {
      AuthorityOptions options;
      options.key_identifiers = old_identifiers;
      const TestAuthority before("kubernetes", options);
      options.key_identifiers = new_identifiers;
      const TestAuthority after("kubernetes", options);
      for (const std::string& bundle : {before.pem() + after.pem(), after.pem() + before.pem()}) {
        EXPECT_EQ(connect(before.server(here_), bundle), "") << old_identifiers << new_identifiers;
        EXPECT_EQ(connect(after.server(here_), bundle), "") << old_identifiers << new_identifiers;
      }
    }
  }
}

TEST_P(TrustAnchorsTest, AChainMayHaveTwoIntermediateCasWithTheSameName) {
  AuthorityOptions options = below(root_);
  options.key_identifiers = false;
  const TestAuthority before("issuing", options);
  const TestAuthority after("issuing", options);
  const TestCertificate server = withChain(withChain(after.server(here_), before), after);
  EXPECT_EQ(connect(server, root_.pem()), "");
}

TEST_P(TrustAnchorsTest, ARenewedAuthorityWithItsOldKeyIsTrusted) {
  const TestAuthority before("kubernetes");
  AuthorityOptions options;
  options.key_of = &before;
  const TestAuthority renewed("kubernetes", options);
  // The server's certificate still refers to its issuer by the old serial number.
  EXPECT_EQ(connect(before.server(here_), renewed.pem()), "");
  options.expired = true;
  const TestAuthority expired("kubernetes", options);
  EXPECT_EQ(connect(before.server(here_), expired.pem() + renewed.pem()), "");
}

TEST_P(TrustAnchorsTest, ExpiredMismatchedAndWronglySignedCertificatesAreRefused) {
  using ::testing::HasSubstr;
  EXPECT_THAT(connect(intermediate_.server(here_, /*expired=*/true), intermediate_.pem()),
              HasSubstr("certificate has expired"));
  EXPECT_THAT(connect(intermediate_.server({"10.0.0.1"}), intermediate_.pem()),
              HasSubstr("IP address mismatch"));
  // A client that trusts only an intermediate CA refuses other certificates that the root CA has
  // signed.
  EXPECT_THAT(connect(root_.server(here_), intermediate_.pem()), HasSubstr("issuer certificate"));
  const TestAuthority same_name("kubernetes", below(root_));
  EXPECT_THAT(connect(same_name.server(here_), intermediate_.pem()),
              HasSubstr("issuer certificate"));

  AuthorityOptions options = below(root_);
  options.expired = true;
  const TestAuthority expired("kubernetes", options);
  EXPECT_THAT(connect(expired.server(here_), expired.pem()), HasSubstr("certificate has expired"));
  options = below(root_);
  options.may_sign = false;
  const TestAuthority no_authority("kubernetes", options);
  EXPECT_THAT(connect(no_authority.server(here_), no_authority.pem()),
              HasSubstr("invalid CA certificate"));
}

}  // namespace stowage::k8sclient
