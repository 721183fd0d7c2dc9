#include "tracing/otlp_exporter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <memory>
#include <nlohmann/json.hpp>
#include <thread>

#include "base/clock.h"
#include "k8sclient/transport/cpprest_transport.h"
#include "serving/metrics_registry.h"
#include "testing/http/scripted_server.h"
#include "tracing/otlp_json.h"
#include "unit/k8sclient/config/temp_folder.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using base::SteadyTime;
using base::Trace;
using ::testing::HasSubstr;
using tracing::OtlpExporter;
using tracing::OtlpOptions;
using Json = nlohmann::json;

Trace traceOf(const std::string& pod) {
  Trace trace;
  trace.whole = {"schedule pod", SteadyTime(10s), SteadyTime(12s)};
  trace.parts = {{"Filter", SteadyTime(10s), SteadyTime(11s)}};
  trace.attributes = {{"k8s.pod.name", pod}};
  return trace;
}

TEST(OtlpJson, EncodesTracesAsAnOtlpExportRequest) {
  base::Rng rng(1);
  Trace failed = traceOf("b\"\n");
  failed.failed = true;
  failed.error = "no";
  const Json json =
      Json::parse(tracing::otlpJson({{"service.name", "s"}}, std::vector{traceOf("a"), failed},
                                    SteadyTime(20s), base::WallTime(1000s), rng));
  const Json& of = json["resourceSpans"][0];
  EXPECT_EQ(of["resource"]["attributes"][0]["key"], "service.name");
  const Json& spans = of["scopeSpans"][0]["spans"];
  ASSERT_EQ(spans.size(), 4U);
  EXPECT_EQ(spans[0]["name"], "schedule pod");
  EXPECT_EQ(spans[0]["kind"], 1);
  // The span started ten seconds ago on the steady clock, and the wall clock now shows 1000
  // seconds.
  EXPECT_EQ(spans[0]["startTimeUnixNano"], "990000000000");
  EXPECT_EQ(spans[0]["endTimeUnixNano"], "992000000000");
  EXPECT_EQ(spans[0]["traceId"].get<std::string>().size(), 32U);
  EXPECT_EQ(spans[0]["spanId"].get<std::string>().size(), 16U);
  EXPECT_FALSE(spans[0].contains("parentSpanId"));
  EXPECT_FALSE(spans[0].contains("status"));
  EXPECT_EQ(spans[1]["name"], "Filter");
  EXPECT_EQ(spans[1]["parentSpanId"], spans[0]["spanId"]);
  EXPECT_EQ(spans[1]["traceId"], spans[0]["traceId"]);
  EXPECT_NE(spans[2]["traceId"], spans[0]["traceId"]);
  EXPECT_EQ(spans[2]["attributes"][0]["value"]["stringValue"], "b\"\n");
  EXPECT_EQ(spans[2]["status"]["code"], 2);
  EXPECT_EQ(spans[2]["status"]["message"], "no");
}

class OtlpExporterTest : public ::testing::Test {
 protected:
  void open(const OtlpOptions& options = {}) { openTo(collector_, options); }
  void openTo(const ScriptedServer& collector, OtlpOptions options = {}) {
    options.interval = 10ms;
    auto opened = OtlpExporter::open(collector.url() + "/x", options, clock_, 1, registry_);
    ASSERT_TRUE(opened) << opened.error().message();
    exporter_ = std::move(*opened);
  }
  bool waitForMetric(const std::string& line) {
    const auto deadline = clock_.now() + 10s;
    while (clock_.now() < deadline) {
      if (registry_.render().find("\n" + line + "\n") != std::string::npos) return true;
      std::this_thread::yield();
    }
    return false;
  }

  base::SystemClock clock_;
  serving::MetricsRegistry registry_;
  ScriptedServer collector_;
  std::unique_ptr<OtlpExporter> exporter_;
};

TEST_F(OtlpExporterTest, SendsTracesToTheCollector) {
  collector_.onRequest(answerJson(200, "{}"));
  open();
  exporter_->start();
  exporter_->record(traceOf("a"));
  ASSERT_TRUE(waitForMetric("stowage_traces_exported_total 1"));
  const auto requests = collector_.requests();
  ASSERT_EQ(requests.size(), 1U);
  EXPECT_EQ(requests[0].method, "POST");
  EXPECT_EQ(requests[0].target, "/x/v1/traces");
  EXPECT_EQ(requests[0].header("content-type"), "application/json");
  EXPECT_THAT(requests[0].body, HasSubstr("k8s.pod.name"));
}

TEST_F(OtlpExporterTest, TracesThatTheCollectorRefusesAreDroppedAndCounted) {
  collector_.enqueue(answerJson(503, "{}"));
  collector_.onRequest(answerJson(200, "{}"));
  open();
  exporter_->start();
  exporter_->record(traceOf("a"));
  ASSERT_TRUE(waitForMetric("stowage_traces_dropped_total{reason=\"collector\"} 1"));
  exporter_->record(traceOf("b"));
  ASSERT_TRUE(waitForMetric("stowage_traces_exported_total 1"));
}

TEST_F(OtlpExporterTest, SpansRejectedInAPartialSuccessCountAsDropped) {
  collector_.enqueue(answerJson(
      200, R"({"partialSuccess":{"rejectedSpans":"1","errorMessage":"quota of spans"}})"));
  collector_.enqueue(answerJson(200, R"({"partialSuccess":{"errorMessage":"a warning"}})"));
  open();
  exporter_->record(traceOf("a"));
  exporter_->record(traceOf("b"));
  exporter_->start();
  ASSERT_TRUE(waitForMetric("stowage_traces_dropped_total{reason=\"collector\"} 1"));
  ASSERT_TRUE(waitForMetric("stowage_traces_exported_total 1"));
  exporter_->record(traceOf("c"));
  ASSERT_TRUE(waitForMetric("stowage_traces_exported_total 2"));
}

TEST(OtlpJson, PartialSuccessIsRead) {
  using tracing::partialSuccess;
  EXPECT_EQ(partialSuccess(R"({"partialSuccess":{"rejectedSpans":7}})").rejected_spans, 7U);
  const auto said =
      partialSuccess(R"({"partialSuccess":{"rejectedSpans":"70","errorMessage":"no"}})");
  EXPECT_EQ(said.rejected_spans, 70U);
  EXPECT_EQ(said.message, "no");
  for (const std::string& body :
       {std::string(), std::string("{}"), std::string(R"({"partialSuccess":{}})"),
        std::string(R"({"partialSuccess":{"rejectedSpans":null}})"),
        std::string(R"({"partialSuccess":{"rejectedSpans":-1}})"), std::string(60000, '['),
        std::string("<html>")}) {
    EXPECT_EQ(partialSuccess(body).rejected_spans, 0U) << body.substr(0, 40);
  }
}

TEST_F(OtlpExporterTest, AFullQueueDropsTracesInsteadOfBlocking) {
  OtlpOptions options;
  options.queue = 2;
  open(options);
  // The exporter has not been started, so the queue is never drained.
  for (int i = 0; i < 5; ++i) exporter_->record(traceOf("a"));
  EXPECT_TRUE(waitForMetric("stowage_traces_dropped_total{reason=\"queue\"} 3"));
}

TEST_F(OtlpExporterTest, StopFlushesQueuedTracesButDoesNotWaitForASilentCollector) {
  collector_.enqueue(answerJson(200, "{}"));
  collector_.onRequest(stall());
  open();
  exporter_->record(traceOf("a"));
  exporter_->start();
  exporter_->stop(10s);
  EXPECT_TRUE(waitForMetric("stowage_traces_exported_total 1"));
  exporter_->record(traceOf("b"));
  exporter_->start();
  const auto before = clock_.now();
  exporter_->stop(50ms);
  EXPECT_LT(clock_.now() - before, 4s);
  EXPECT_TRUE(waitForMetric("stowage_traces_dropped_total{reason=\"collector\"} 1"));
}

TEST_F(OtlpExporterTest, SamplesAtTheConfiguredRate) {
  OtlpOptions options;
  options.per_million = 250'000;
  open(options);
  int wanted = 0;
  for (int i = 0; i < 10'000; ++i) wanted += exporter_->wants() ? 1 : 0;
  EXPECT_NEAR(wanted, 2500, 200);
  options.per_million = 0;
  open(options);
  EXPECT_FALSE(exporter_->wants());
}

// The exporter trusts the CAs in SSL_CERT_FILE. docs/guides/logs-and-traces.md tells users to set
// it, because the image contains no CA certificates.
class HttpsCollectorTest : public OtlpExporterTest {
 protected:
  // The variable is read only once, so it must be set before any thread starts.
  static void SetUpTestSuite() {
    static const k8sclient::TempFolder folder;
    authority_ = std::make_unique<TestAuthority>();
    setenv("SSL_CERT_FILE", folder.write("ca.crt", authority_->pem()).c_str(), 1);
    // The real programs make the same call, which hides the variable from OpenSSL.
    k8sclient::initializeCpprest(1, k8sclient::DefaultCertificates::kHideFromProcess);
  }
  static void TearDownTestSuite() { authority_.reset(); }

  // Starts a collector with a certificate signed by `authority`, and sends it one trace.
  std::unique_ptr<ScriptedServer> traceTo(const TestAuthority& authority) {
    ServerOptions options;
    options.tls = authority.server({"127.0.0.1"});
    auto collector = std::make_unique<ScriptedServer>(options);
    collector->onRequest(answerJson(200, "{}"));
    openTo(*collector);
    exporter_->start();
    exporter_->record(traceOf("a"));
    return collector;
  }

  static std::unique_ptr<TestAuthority> authority_;
};
std::unique_ptr<TestAuthority> HttpsCollectorTest::authority_;

TEST_F(HttpsCollectorTest, ReceivesTracesIfItsCaIsInSslCertFile) {
  const auto collector = traceTo(*authority_);
  ASSERT_TRUE(waitForMetric("stowage_traces_exported_total 1"));
  EXPECT_EQ(collector->requestCount(), 1U);
}

TEST_F(HttpsCollectorTest, ReceivesNothingIfItsCaIsNotTrusted) {
  const auto collector = traceTo(TestAuthority("other-ca"));
  ASSERT_TRUE(waitForMetric("stowage_traces_dropped_total{reason=\"collector\"} 1"));
  EXPECT_EQ(collector->requestCount(), 0U);
}

TEST_F(OtlpExporterTest, AnInvalidEndpointIsRefused) {
  EXPECT_FALSE(OtlpExporter::open("ftp://x", {}, clock_, 1, registry_));
  EXPECT_FALSE(OtlpExporter::open("http://", {}, clock_, 1, registry_));
}

}  // namespace
}  // namespace stowage::testing
