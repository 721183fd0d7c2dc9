stowage_library(stowage_serving DEPS stowage_k8sclient
  PRIVATE_DEPS prometheus-cpp::core ZLIB::ZLIB nlohmann_json::nlohmann_json)
