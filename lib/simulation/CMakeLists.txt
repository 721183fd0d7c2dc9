stowage_library(stowage_simulation DEPS stowage_kubeapi stowage_config stowage_scheduling
  PRIVATE_DEPS nlohmann_json::nlohmann_json yaml-cpp ZLIB::ZLIB)
