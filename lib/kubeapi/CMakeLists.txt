stowage_library(stowage_kubeapi OPTIMISED DEPS stowage_base simdjson::simdjson nlohmann_json::nlohmann_json)
