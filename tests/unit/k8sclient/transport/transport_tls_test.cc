// Tests how the transports verify the server's certificate and present a client certificate.
#include <gmock/gmock.h>

#include <cstdlib>

#include "k8sclient/transport/tls_identity.h"
#include "unit/k8sclient/transport/transport_test.h"

namespace stowage::k8sclient {

using testing::answerJson;
using ::testing::HasSubstr;
using testing::ScriptedServer;
using testing::TestAuthority;

class TlsTest : public TransportTest {
 protected:
  TestAuthority ca_;

  testing::ServerOptions options(const std::vector<std::string>& names = {"127.0.0.1"}) const {
    testing::ServerOptions options;
    options.tls = ca_.server(names);
    return options;
  }
  static void expectRefused(const Endpoint& endpoint, const ScriptedServer& server,
                            const std::string& reason) {
    const auto transport = transportTo(endpoint);
    ASSERT_NE(transport, nullptr);
    const auto answer = transport->send(postRequest("/", "{}"), kLong, {});
    ASSERT_FALSE(answer);
    EXPECT_EQ(answer.error().code, base::Code::kUnavailable);
    EXPECT_EQ(answer.error().phase, Phase::kConnect);
    EXPECT_THAT(answer.error().message, HasSubstr(reason));
    EXPECT_EQ(server.requestCount(), 0U);
  }
};

INSTANTIATE_TEST_SUITE_P(Both, TlsTest, ::testing::ValuesIn(allTransports()), kindName);

TEST_P(TlsTest, AServerSignedByTheConfiguredCaIsTrusted) {
  ScriptedServer server(options());
  server.onRequest(answerJson(200, "{}"));
  const auto transport = transportTo(tlsEndpoint(server, ca_.pem()));
  for (int i = 0; i < 3; ++i) {
    const auto answer = transport->send(postRequest("/", "{}"), kLong, {});
    ASSERT_TRUE(answer) << answer.error().message;
  }
  EXPECT_THAT(server.requests().at(0).tls_version, ::testing::AnyOf("TLSv1.3", "TLSv1.2"));
  EXPECT_EQ(server.requests().at(0).sni, "") << "an address is no server name";
}

TEST_P(TlsTest, AnyCaInTheBundleIsTrusted) {
  const TestAuthority other("other-ca");
  ScriptedServer server(options());
  server.onRequest(answerJson(200, "{}"));
  const auto transport = transportTo(tlsEndpoint(server, other.pem() + ca_.pem()));
  const auto answer = transport->send(getRequest("/"), kLong, {});
  ASSERT_TRUE(answer) << answer.error().message;
}

TEST_P(TlsTest, AServerSignedByAnotherCaIsRefusedWithTheReason) {
  const TestAuthority other("other-ca");
  ScriptedServer server(options());
  expectRefused(tlsEndpoint(server, other.pem()), server, "certificate");
}

TEST_P(TlsTest, APrivateCaIsNotTrustedUnlessConfigured) {
  ScriptedServer server(options());
  expectRefused(tlsEndpoint(server, ""), server, "certificate");
}

TEST_P(TlsTest, ACertificateForAnotherNameIsRefused) {
  ScriptedServer server(options({"10.0.0.1", "kubernetes.default.svc"}));
  expectRefused(tlsEndpoint(server, ca_.pem()), server, "certificate");
}

TEST_P(TlsTest, TlsServerNameIsSentAsSniAndVerified) {
  ScriptedServer server(options({"kubernetes.default.svc"}));
  server.onRequest(answerJson(200, "{}"));
  Endpoint endpoint = tlsEndpoint(server, ca_.pem());
  endpoint.tls_server_name = "kubernetes.default.svc";
  const auto transport = transportTo(endpoint);
  const auto answer = transport->send(getRequest("/"), kLong, {});
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_EQ(server.requests().at(0).sni, "kubernetes.default.svc");
  endpoint.tls_server_name = "other.default.svc";
  const auto wrong = transportTo(endpoint)->send(getRequest("/"), kLong, {});
  ASSERT_FALSE(wrong);
}

TEST_P(TlsTest, AHostNameIsSentAsServerName) {
  ScriptedServer server(options({"localhost"}));
  server.onRequest(answerJson(200, "{}"));
  Endpoint endpoint = tlsEndpoint(server, ca_.pem());
  endpoint.host = "localhost";
  const auto answer = transportTo(endpoint)->send(getRequest("/"), kLong, {});
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_EQ(server.requests().at(0).sni, "localhost");
}

TEST_P(TlsTest, InsecureSkipVerifyAcceptsAnUntrustedCertificate) {
  ScriptedServer server(options({"10.0.0.1"}));
  server.onRequest(answerJson(200, "{}"));
  Endpoint endpoint = tlsEndpoint(server, "");
  endpoint.insecure_skip_verify = true;
  const auto answer = transportTo(endpoint)->send(getRequest("/"), kLong, {});
  ASSERT_TRUE(answer) << answer.error().message;
}

TEST_P(TlsTest, TlsBelow12IsRefused) {
  testing::ServerOptions old = options();
  old.only_tls11 = true;
  ScriptedServer server(old);
  expectRefused(tlsEndpoint(server, ca_.pem()), server, "");
}

TEST_P(TlsTest, TheClientCertificateIdentifiesTheClient) {
  testing::ServerOptions strict = options();
  strict.client_ca_pem = ca_.pem();
  ScriptedServer server(strict);
  server.onRequest(answerJson(200, "{}"));
  Endpoint endpoint = tlsEndpoint(server, ca_.pem());
  const auto nobody = transportTo(endpoint)->send(getRequest("/"), kLong, {});
  EXPECT_FALSE(nobody);
  EXPECT_EQ(server.requestCount(), 0U);
  const testing::TestCertificate me = ca_.client("system:stowage", "operators");
  endpoint.client_cert_pem = me.cert_pem;
  endpoint.client_key_pem = me.key_pem;
  const auto answer = transportTo(endpoint)->send(getRequest("/"), kLong, {});
  ASSERT_TRUE(answer) << answer.error().message;
  EXPECT_EQ(server.requests().at(0).client, "system:stowage");
}

TEST_P(TlsTest, BrokenPemIsRefusedAtOnceWithoutShowingIt) {
  Endpoint good;
  good.host = "127.0.0.1";
  good.port = "1";
  good.ca_pem = ca_.pem();
  const testing::TestCertificate me = ca_.client("me");
  const testing::TestCertificate you = ca_.client("you");
  struct Case {
    const char* name;
    std::function<void(Endpoint&)> spoil;
    const char* want;
  };
  const std::vector<Case> cases{
      {"no certificate in the CA", [](Endpoint& e) { e.ca_pem = "garbage"; }, "authority"},
      {"broken block",
       [](Endpoint& e) {
         e.ca_pem += "-----BEGIN CERTIFICATE-----\nxx\n-----END CERTIFICATE-----\n";
       },
       "authority"},
      {"certificate without key", [&](Endpoint& e) { e.client_cert_pem = me.cert_pem; },
       "together"},
      {"key of somebody else",
       [&](Endpoint& e) {
         e.client_cert_pem = me.cert_pem;
         e.client_key_pem = you.key_pem;
       },
       "does not belong"},
      {"no key",
       [&](Endpoint& e) {
         e.client_cert_pem = me.cert_pem;
         e.client_key_pem = "SECRET";
       },
       "client key"}};
  for (const Case& c : cases) {
    Endpoint bad = good;
    c.spoil(bad);
    const auto made = GetParam().make(bad);
    ASSERT_FALSE(made) << c.name;
    EXPECT_EQ(made.error().code(), base::Code::kInvalidArgument) << c.name;
    EXPECT_THAT(made.error().message(), HasSubstr(c.want)) << c.name;
    EXPECT_THAT(made.error().message(), ::testing::Not(HasSubstr("SECRET")));
  }
}

TEST_P(TlsTest, AStalledHandshakeTimesOutBeforeTheRequestIsSent) {
  // The server does not speak TLS, so it accepts the connection and never answers the handshake.
  ScriptedServer server;
  const auto transport = transportTo(tlsEndpoint(server, ca_.pem()));
  const auto answer = transport->send(postRequest("/", "{}"), std::chrono::milliseconds(200), {});
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().code, base::Code::kTimeout);
  EXPECT_EQ(answer.error().phase, Phase::kConnect);
}

TEST_P(TlsTest, CreatingATransportDoesNotHideTheSystemCertificates) {
  ScriptedServer server(options());
  (void)transportTo(tlsEndpoint(server, ca_.pem()));
  for (const char* variable : {"SSL_CERT_FILE", "SSL_CERT_DIR"}) {
    const char* value = std::getenv(variable);
    EXPECT_THAT(value == nullptr ? "" : value,
                ::testing::Not(::testing::AnyOf(::testing::StrEq("/dev/null"),
                                                ::testing::StrEq("/nonexistent"))));
  }
}

TEST(DefaultTransportsTest, BothTransportsReachAnIpv6Server) {
  const TestAuthority ca;
  testing::ServerOptions options;
  options.ipv6 = true;
  options.tls = ca.server({"::1"});
  ScriptedServer server(options);
  server.onRequest(answerJson(200, "{}"));
  Endpoint endpoint;
  endpoint.host = "::1";
  endpoint.port = server.portText();
  endpoint.ca_pem = ca.pem();
  const TransportFactories factories = defaultTransports();
  for (const TransportFactory& make : {factories.calls, factories.fast}) {
    auto transport = make(endpoint);
    ASSERT_TRUE(transport) << transport.error().message();
    const auto answer = (*transport)->send(getRequest("/"), std::chrono::seconds(20), {});
    ASSERT_TRUE(answer) << answer.error().message;
    EXPECT_EQ(server.requests().back().header("host"), "[::1]:" + server.portText());
  }
}

TEST(FastLaneTest, ANewConnectionResumesTheTlsSessionUnlessTheClientHasACertificate) {
  const TestAuthority ca;
  testing::ServerOptions options;
  options.tls = ca.server({"127.0.0.1"});
  ScriptedServer server(options);
  server.onRequest([](const testing::ReceivedRequest&, testing::Reply& reply) {
    reply.json(200, "{}", {{"Connection", "close"}});
  });
  Endpoint endpoint;
  endpoint.host = "127.0.0.1";
  endpoint.port = server.portText();
  endpoint.ca_pem = ca.pem();
  auto transport = defaultTransports().fast(endpoint);
  ASSERT_TRUE(transport);
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE((*transport)->send(getRequest("/"), std::chrono::seconds(20), {}));
  }
  EXPECT_EQ(server.connectionCount(), 3);
  EXPECT_FALSE(server.requests().at(0).tls_resumed);
  EXPECT_TRUE(server.requests().at(2).tls_resumed);

  // A proxy might treat a resumed session as anonymous.
  const testing::TestCertificate me = ca.client("system:stowage", "operators");
  endpoint.client_cert_pem = me.cert_pem;
  endpoint.client_key_pem = me.key_pem;
  transport = defaultTransports().fast(endpoint);
  ASSERT_TRUE(transport);
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE((*transport)->send(getRequest("/"), std::chrono::seconds(20), {}));
    EXPECT_FALSE(server.requests().back().tls_resumed);
  }
}

}  // namespace stowage::k8sclient
