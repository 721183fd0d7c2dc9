// PolledConnection is one TCP connection, plain or TLS, whose blocking calls end at a deadline or
// when wake() is called. It uses only a non-blocking socket, poll() and OpenSSL, which costs a
// tenth as much per call as an asynchronous library.
// Thread safety: one thread may use it at a time. Any thread may call wake().
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/status.h"

struct ssl_ctx_st;
struct ssl_st;
struct ssl_session_st;

namespace stowage::k8sclient {

// An address as getaddrinfo gives it, kept by value.
struct SocketAddress {
  alignas(8) unsigned char bytes[128] = {};
  std::uint32_t size = 0;
};

enum class Io { kDone, kEnd, kTimeout, kWoken, kFailed };

class PolledConnection {
 public:
  PolledConnection();
  ~PolledConnection();
  PolledConnection(const PolledConnection&) = delete;
  PolledConnection& operator=(const PolledConnection&) = delete;

  // All calls below return kTimeout when this passes.
  void setDeadline(base::SteadyTime deadline) { deadline_ = deadline; }
  // Tries the addresses in order; the time left is shared between them.
  Io connect(const std::vector<SocketAddress>& addresses);
  // TLS handshake as a client. `sni` may be empty; `resume` may be nullptr.
  Io startTls(ssl_ctx_st* context, const std::string& sni, ssl_session_st* resume);
  // Writes all of `data`.
  Io write(std::string_view data);
  // Appends at least one byte to `to`. Returns kEnd if the peer closed the connection cleanly.
  Io read(std::string& to);
  // Whether an idle connection is still open and silent. Never waits.
  [[nodiscard]] bool idleAndOpen();

  // Makes the call in progress, and all later ones, return kWoken.
  void wake();
  [[nodiscard]] bool woken() const { return woken_.load(std::memory_order_acquire); }
  // Bytes that were given to the network so far; unchanged means that nothing has left.
  [[nodiscard]] std::uint64_t bytesOut() const { return bytes_out_; }
  // What went wrong with the last call that returned kFailed.
  [[nodiscard]] const std::string& error() const { return error_; }

 private:
  Io wait(short events);
  Io connectOne(const SocketAddress& address);
  // Handles an OpenSSL `result` <= 0. Returns kDone if the OpenSSL call should be repeated.
  Io afterTls(int result, const char* what);
  Io fail(std::string error);
  // Returns true if bytes have arrived, or if the connection has ended. Never waits.
  [[nodiscard]] bool hasInput() const;
  std::ptrdiff_t rawRead(char* to, std::size_t size);
  std::ptrdiff_t rawWrite(const char* from, std::size_t size);
  void closeSocket();
  friend struct SocketBio;

  int fd_ = -1;
  const int wake_fd_;
  std::atomic<bool> woken_{false};
  ssl_st* ssl_ = nullptr;
  base::SteadyTime deadline_ = base::SteadyTime::max();
  std::uint64_t bytes_out_ = 0;
  bool peer_closed_ = false;
  std::string error_;
  // OpenSSL reads the header and the body of each record separately, and a watch event has about
  // three records. This buffer receives them all in one system call.
  std::array<char, 32 << 10> buffer_;
  std::string_view unread_;  // A part of buffer_.
};

}  // namespace stowage::k8sclient
