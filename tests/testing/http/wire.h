// Wire is one TCP connection of a test server, with or without TLS. Its calls block, but return at
// once when the StopSignal is raised. Only one thread may use it, but any thread may raise the
// signal.
#pragma once

#include <chrono>
#include <cstddef>
#include <mutex>
#include <string>
#include <string_view>

struct ssl_ctx_st;
struct ssl_st;

namespace stowage::testing {

// A flag that poll() can wait on. Any thread may call raise().
class StopSignal {
 public:
  StopSignal();
  ~StopSignal();
  StopSignal(const StopSignal&) = delete;
  StopSignal& operator=(const StopSignal&) = delete;
  void raise() const;
  [[nodiscard]] int fd() const { return fd_; }

 private:
  int fd_;
};

// A listening socket on a free port of 127.0.0.1 (or ::1, or of every IPv4 address).
class Listener {
 public:
  enum class On { kLoopback, kLoopback6, kEverywhere };
  explicit Listener(On on = On::kLoopback);
  ~Listener();
  Listener(const Listener&) = delete;
  Listener& operator=(const Listener&) = delete;
  [[nodiscard]] int port() const { return port_; }
  // Returns the descriptor of the next connection, or -1 if `stop` was raised.
  [[nodiscard]] int accept(const StopSignal& stop) const;

 private:
  int fd_;
  int port_ = 0;
};

class Wire {
 public:
  enum class End { kData, kClosed, kStopped, kTimeout };

  Wire(int fd, const StopSignal& stop) : fd_(fd), stop_(stop) {}
  ~Wire();
  Wire(const Wire&) = delete;
  Wire& operator=(const Wire&) = delete;

  // Performs the server side of a TLS handshake. Returns false if the client aborted it.
  bool accept(ssl_ctx_st* context);
  // Returns the common name in the client's certificate, or an empty string if there is none.
  [[nodiscard]] std::string peerName() const;
  // These return the protocol version, such as "TLSv1.3", and the server name that the client
  // requested. Both are empty without TLS.
  [[nodiscard]] std::string tlsVersion() const;
  [[nodiscard]] std::string sniName() const;
  [[nodiscard]] bool sessionReused() const;

  // Waits at most `limit` for data, and appends it to `to`.
  End read(std::string& to, std::chrono::milliseconds limit);
  bool write(std::string_view data);
  // Discards incoming data until the peer closes or `limit` passes. Returns whether the peer
  // closed.
  bool waitForClose(std::chrono::milliseconds limit);
  // Sleeps for `time`. Returns false if the server is stopped first.
  [[nodiscard]] bool pause(std::chrono::milliseconds time) const;
  void close();
  // Closes so that the peer sees "connection reset".
  void reset();
  // Shuts down both directions. Any thread may call this, but the owner must still call close().
  void shutDown();
  [[nodiscard]] bool closed() const { return fd_ < 0; }
  [[nodiscard]] int fd() const { return fd_; }

 private:
  // Waits for the poll events, and returns kData if they occur.
  [[nodiscard]] End wait(short events, std::chrono::milliseconds limit) const;

  std::mutex mutex_;  // Guards writes to fd_, and the read of fd_ in shutDown().
  int fd_;
  const StopSignal& stop_;
  ssl_st* ssl_ = nullptr;
};

// Connects to 127.0.0.1:port. Returns -1 if the connection is refused.
int connectTo(int port);

}  // namespace stowage::testing
