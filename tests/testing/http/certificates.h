// TestAuthority is an in-memory certificate authority with EC P-256 keys, for TLS tests. It uses no
// files, and aborts the test program on errors. Not thread safe.
#pragma once

#include <memory>
#include <string>
#include <vector>

namespace stowage::testing {

struct TestCertificate {
  std::string cert_pem;
  std::string key_pem;
};

class TestAuthority;

struct AuthorityOptions {
  const TestAuthority* issuer = nullptr;  // If this is null, the authority is a root CA.
  // If set, the new authority reuses the key of `key_of`, as a renewed CA would.
  const TestAuthority* key_of = nullptr;
  // If true, the authority's certificate has a subject key identifier. The certificates that it
  // signs then have an authority key identifier, which includes the issuer's serial number.
  bool key_identifiers = true;
  bool may_sign = true;  // If false, the certificate has CA:FALSE.
  bool expired = false;
};

class TestAuthority {
 public:
  explicit TestAuthority(const std::string& name = "test-ca", const AuthorityOptions& options = {});
  ~TestAuthority();
  TestAuthority(const TestAuthority&) = delete;
  TestAuthority& operator=(const TestAuthority&) = delete;

  [[nodiscard]] const std::string& pem() const;
  // Issues a server certificate for these DNS names and IP addresses. It is valid from an hour ago
  // until a day from now.
  [[nodiscard]] TestCertificate server(const std::vector<std::string>& names,
                                       bool expired = false) const;
  // Issues a client certificate with the user as its common name and the group as its organisation.
  [[nodiscard]] TestCertificate client(const std::string& user,
                                       const std::string& group = {}) const;

 private:
  struct Keys;
  std::unique_ptr<Keys> keys_;
};

}  // namespace stowage::testing
