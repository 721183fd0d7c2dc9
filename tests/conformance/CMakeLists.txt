# Compares our rules with the upstream Go code that they come from. Needs go and the modules of
# tests/controlplane.
add_subdirectory(cel)
stowage_test(stowage_allocator_oracle_test LABEL integration TIMEOUT 1200 SOURCES apimachinery_oracle.cc scheduler/oracle_process.cc allocator_oracle_test.cc DEPS stowage_dra stowage_testing_process stowage_testing_controlplane nlohmann_json::nlohmann_json)
stowage_test(stowage_quantity_oracle_test LABEL integration TIMEOUT 900
  SOURCES apimachinery_oracle.cc quantity_oracle_test.cc selector_oracle_test.cc time_oracle_test.cc
  DEPS stowage_kubeapi stowage_testing_builders stowage_testing_process stowage_testing_controlplane)
stowage_test(stowage_pod_oracle_test LABEL integration TIMEOUT 1200
  SOURCES apimachinery_oracle.cc pod_oracle_test.cc
  DEPS stowage_kubeapi stowage_testing_process stowage_testing_controlplane)
file(GLOB scheduler_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/scheduler/*.cc)
stowage_test(stowage_scheduler_conformance_test OPTIMISED LABEL integration TIMEOUT 1800 SECONDS 120
  SOURCES apimachinery_oracle.cc scheduler_conformance_test.cc explain_conformance_test.cc ${scheduler_sources}
  DEPS stowage_scheduler_cmd stowage_testing_scheduling stowage_testing_process stowage_testing_controlplane nlohmann_json::nlohmann_json)
