# The timeout is long because the model checker takes about ten times as long with sanitizers.
stowage_test(stowage_statefulgroup_test TIMEOUT 900 SHARDS 2 SECONDS 40 DEPS stowage_statefulgroup stowage_testing_statefulgroup stowage_testing_process yaml-cpp nlohmann_json::nlohmann_json)
