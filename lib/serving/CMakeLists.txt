# Debian ships cpp-httplib compiled with OpenSSL, zlib and brotli; users must define the same three
# (cpp-httplib.pc), or class layouts differ.
add_library(stowage_httplib INTERFACE)
target_include_directories(stowage_httplib SYSTEM INTERFACE ${HTTPLIB_INCLUDE_DIR})
target_compile_definitions(stowage_httplib INTERFACE
  CPPHTTPLIB_OPENSSL_SUPPORT CPPHTTPLIB_ZLIB_SUPPORT CPPHTTPLIB_BROTLI_SUPPORT)
target_link_libraries(stowage_httplib INTERFACE ${HTTPLIB_LIBRARY} OpenSSL::SSL OpenSSL::Crypto Threads::Threads)

stowage_library(stowage_serving DEPS stowage_k8sclient
  PRIVATE_DEPS prometheus-cpp::core stowage_httplib ZLIB::ZLIB nlohmann_json::nlohmann_json)
