// ScriptedServer is a real HTTP/1.1 server on loopback, with or without TLS. The test scripts every
// response, including how its bytes are split. This covers client error paths that a real API
// server cannot trigger on demand.
//
//   ScriptedServer server;
//   server.enqueue(answerJson(200, R"({"kind":"PodList"})"));        // first request
//   server.enqueue([](const ReceivedRequest&, Reply& reply) {        // second one
//     reply.startChunked(200);
//     reply.chunk("{\"type\":");
//     reply.reset();
//   });
//   server.onRequest(answerJson(404, "{}"));                         // all others
//
// Each connection has its own thread, so handlers may block. Every blocking call of Reply returns
// at once when the server is destroyed. Thread safe.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "testing/http/certificates.h"

namespace stowage::testing {

struct ReceivedRequest {
  std::string method;
  std::string target;                                        // The path and the query.
  std::vector<std::pair<std::string, std::string>> headers;  // The names are in lower case.
  std::string body;
  int connection = 0;       // Connections are numbered from 0 in the order of acceptance.
  int on_connection = 0;    // The requests of each connection are numbered from 0.
  std::string client;       // The common name in the client's certificate.
  std::string sni;          // The server name that the client requested.
  std::string tls_version;  // Empty without TLS.
  bool tls_resumed = false;

  // Returns the first value of the header, or an empty string. The name must be in lower case.
  [[nodiscard]] std::string header(std::string_view lower_name) const;
  [[nodiscard]] int headerCount(std::string_view lower_name) const;
};

using Headers = std::vector<std::pair<std::string, std::string>>;

class Wire;

// A handler writes its response through a Reply. The connection can serve another request only if
// the handler has written a complete response.
class Reply {
 public:
  explicit Reply(Wire& wire) : wire_(wire) {}
  // Sends a complete response with Content-Length.
  void send(int status, const Headers& headers, std::string_view body);
  void json(int status, std::string_view body, const Headers& headers = {});
  // Sends the bytes unchanged, for malformed or partial responses.
  bool raw(std::string_view bytes);
  void startChunked(int status, const Headers& headers = {});
  bool chunk(std::string_view data);
  void endChunks();
  // close() shuts the connection down cleanly. With reset(), the client sees a connection reset.
  void close();
  void reset();
  // Sleeps for `time`. Returns false if the server stops in the meantime.
  [[nodiscard]] bool pause(std::chrono::milliseconds time) const;
  // Waits until the client closes the connection, and returns whether it did.
  bool waitForClientToClose(std::chrono::milliseconds limit = std::chrono::seconds(30));

 private:
  Wire& wire_;
};

using Handler = std::function<void(const ReceivedRequest&, Reply&)>;

// These handlers cover the common cases.
Handler answerJson(int status, std::string body, Headers headers = {});
// Responds with a Kubernetes `Status` object that has this reason.
Handler answerStatus(int status, std::string reason, std::string message = "scripted",
                     Headers headers = {});
Handler closeWithoutAnswer();
Handler resetWithoutAnswer();
// Reads the request and never responds.
Handler stall();

struct ServerOptions {
  bool ipv6 = false;
  bool everywhere = false;             // Listens on all IPv4 addresses, such as 127.0.0.2.
  std::optional<TestCertificate> tls;  // If unset, the server uses plain TCP.
  std::string client_ca_pem;           // If set, clients need a certificate from this CA.
  bool only_tls11 = false;
};

class ScriptedServer {
 public:
  explicit ScriptedServer(ServerOptions options = {});
  ~ScriptedServer();
  ScriptedServer(const ScriptedServer&) = delete;
  ScriptedServer& operator=(const ScriptedServer&) = delete;

  [[nodiscard]] int port() const;
  [[nodiscard]] std::string portText() const { return std::to_string(port()); }
  // Returns a URL such as "http://127.0.0.1:1234" or "https://[::1]:1234".
  [[nodiscard]] std::string url() const;

  // Queues a handler for one request. Handlers are used in the order in which they were queued.
  void enqueue(Handler handler);
  // Sets the handler for requests that arrive while the queue is empty. The default responds with
  // 404.
  void onRequest(Handler handler);

  [[nodiscard]] std::vector<ReceivedRequest> requests() const;
  [[nodiscard]] std::size_t requestCount() const;
  [[nodiscard]] int connectionCount() const;
  // Waits for `count` requests, and returns false if they have not arrived within `limit`.
  [[nodiscard]] bool waitForRequests(
      std::size_t count, std::chrono::milliseconds limit = std::chrono::seconds(10)) const;
  // Waits until no connection is open any more.
  [[nodiscard]] bool waitForNoConnections(
      std::chrono::milliseconds limit = std::chrono::seconds(10)) const;

  // Makes the server present this certificate to new connections.
  void rotate(const TestCertificate& certificate, const std::string& client_ca_pem = {});
  // Closes every open connection, as if the server had crashed.
  void cutConnections();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace stowage::testing
