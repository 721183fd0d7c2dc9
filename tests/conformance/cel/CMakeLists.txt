stowage_test(stowage_cel_oracle_test LABEL integration TIMEOUT 1200 SECONDS 10
  SOURCES ${PROJECT_SOURCE_DIR}/tests/conformance/apimachinery_oracle.cc cel_oracle_test.cc selector_cases.cc
  DEPS stowage_cel stowage_testing_process stowage_testing_controlplane)
