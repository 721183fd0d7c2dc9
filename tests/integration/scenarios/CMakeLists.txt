stowage_test(stowage_scenarios_it LABEL integration TIMEOUT 900 SHARDS 2 SECONDS 140
  SOURCES manifests.cc scenario.cc side.cc scenarios_test.cc snapshot.cc
  DEPS stowage_it_scheduler yaml-cpp)
add_dependencies(stowage_scenarios_it stowage-scheduler)
