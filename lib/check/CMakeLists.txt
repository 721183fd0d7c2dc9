stowage_library(stowage_check DEPS stowage_explain stowage_drains
  PRIVATE_DEPS nlohmann_json::nlohmann_json)
