// Tests a TLS connection whose peer sends key updates, which are records without application data.
#include "k8sclient/transport/polled_connection.h"

#include <gtest/gtest.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstring>
#include <functional>
#include <memory>
#include <thread>

#include "k8sclient/transport/deadline.h"
#include "testing/http/certificates.h"

namespace stowage::k8sclient {
namespace {

using ContextPtr = std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)>;
using SslPtr = std::unique_ptr<SSL, void (*)(SSL*)>;

class PolledConnectionTest : public ::testing::Test {
 protected:
  PolledConnectionTest() {
    const testing::TestCertificate pair = testing::TestAuthority().server({"127.0.0.1"});
    const auto read = [](const std::string& pem, auto reader, auto use, auto free) {
      BIO* bio = BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()));
      auto* object = reader(bio, nullptr, nullptr, nullptr);
      use(object);
      free(object);
      BIO_free(bio);
    };
    SSL_CTX* context = server_context_.get();
    read(
        pair.cert_pem, PEM_read_bio_X509, [&](X509* x) { SSL_CTX_use_certificate(context, x); },
        X509_free);
    read(
        pair.key_pem, PEM_read_bio_PrivateKey,
        [&](EVP_PKEY* key) { SSL_CTX_use_PrivateKey(context, key); }, EVP_PKEY_free);
    SSL_CTX_set_msg_callback_arg(client_context_.get(), this);
    SSL_CTX_set_msg_callback(client_context_.get(), [](int sent, int, int type, const void* data,
                                                       std::size_t size, SSL*, void* self) {
      const bool update = type == SSL3_RT_HANDSHAKE && size > 0 &&
                          *static_cast<const unsigned char*>(data) == SSL3_MT_KEY_UPDATE;
      if (sent == 0 && update) static_cast<PolledConnectionTest*>(self)->onUpdate();
    });
  }

  // Connects to a server that sends `records` key updates after the handshake, and then calls
  // `last`.
  void connect(int records, const std::function<void(SSL*)>& last) {
    server_.reset(SSL_new(server_context_.get()));
    const int listener = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    ASSERT_EQ(::bind(listener, reinterpret_cast<const sockaddr*>(&address), size), 0);
    ASSERT_EQ(::listen(listener, 1), 0);
    ::getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size);
    std::thread server([&] {
      server_end_ = ::accept(listener, nullptr, nullptr);
      SSL_set_fd(server_.get(), server_end_);
      if (SSL_accept(server_.get()) != 1) return;
      for (int i = 0; i < records; ++i) {
        SSL_key_update(server_.get(), SSL_KEY_UPDATE_NOT_REQUESTED);
        SSL_do_handshake(server_.get());
      }
      last(server_.get());
      // Wait until the client's kernel has acknowledged all bytes, so that they are ready to read.
      for (int on_its_way = 1; on_its_way > 0; std::this_thread::yield())
        if (::ioctl(server_end_, SIOCOUTQ, &on_its_way) != 0) return;
    });
    SocketAddress target;
    std::memcpy(target.bytes, &address, sizeof address);
    target.size = sizeof address;
    connection_.setDeadline(deadlineIn(std::chrono::seconds(20)));
    EXPECT_EQ(connection_.connect({target}), Io::kDone) << connection_.error();
    EXPECT_EQ(connection_.startTls(client_context_.get(), "", nullptr), Io::kDone)
        << connection_.error();
    server.join();
    ::close(listener);
  }
  ~PolledConnectionTest() override { ::close(server_end_); }

  void onUpdate() {
    if (++updates_ == 1 && wake_) connection_.wake();
  }

  ContextPtr server_context_{SSL_CTX_new(TLS_server_method()), &SSL_CTX_free};
  ContextPtr client_context_{SSL_CTX_new(TLS_client_method()), &SSL_CTX_free};
  SslPtr server_{nullptr, &SSL_free};
  PolledConnection connection_;
  int server_end_ = -1;
  int updates_ = 0;
  bool wake_ = false;
};

// A stream of key updates must not keep a stop request or a deadline from taking effect.
TEST_F(PolledConnectionTest, WakeInterruptsAReadBetweenKeyUpdates) {
  wake_ = true;
  connect(50, [](SSL* server) { SSL_write(server, "x", 1); });
  std::string data;
  EXPECT_EQ(connection_.read(data), Io::kWoken);
  EXPECT_EQ(updates_, 1);
}

TEST_F(PolledConnectionTest, DataAfterKeyUpdatesIsRead) {
  connect(50, [](SSL* server) { SSL_write(server, "x", 1); });
  std::string data;
  EXPECT_EQ(connection_.read(data), Io::kDone) << connection_.error();
  EXPECT_EQ(data, "x");
  EXPECT_EQ(updates_, 50);
}

TEST_F(PolledConnectionTest, AnIdleConnectionStaysOpenAfterAFewKeyUpdates) {
  connect(3, [](SSL*) {});
  EXPECT_TRUE(connection_.idleAndOpen());
  EXPECT_EQ(updates_, 3);
}

TEST_F(PolledConnectionTest, AShutdownAfterKeyUpdatesIsDetected) {
  connect(3, [](SSL* server) { SSL_shutdown(server); });
  EXPECT_FALSE(connection_.idleAndOpen());
}

TEST_F(PolledConnectionTest, AnIdleConnectionIsNotReusedAfterTooManyKeyUpdates) {
  connect(200, [](SSL*) {});
  EXPECT_FALSE(connection_.idleAndOpen());
  EXPECT_LT(updates_, 200);
}

// One system call receives both records, so the socket is empty while the second is unread.
TEST_F(PolledConnectionTest, ARecordThatArrivedWithAnEarlierOneIsNotOverlooked) {
  connect(0, [](SSL* server) {
    SSL_write(server, "x", 1);
    SSL_write(server, "y", 1);
  });
  std::string data;
  EXPECT_EQ(connection_.read(data), Io::kDone);
  EXPECT_EQ(connection_.read(data), Io::kDone);
  EXPECT_EQ(data, "xy");
}

TEST_F(PolledConnectionTest, AConnectionWithAReceivedButUnreadRecordIsNotIdle) {
  connect(0, [](SSL* server) {
    SSL_write(server, "x", 1);
    SSL_write(server, "y", 1);
  });
  std::string data;
  EXPECT_EQ(connection_.read(data), Io::kDone);
  EXPECT_FALSE(connection_.idleAndOpen());
}

}  // namespace
}  // namespace stowage::k8sclient
