# Helpers that run the operator as a process and watch its groups. Several test programs share them.
stowage_test_helpers(stowage_it_operator
  SOURCES operator_world.cc group_watcher.cc ../statefulgroup/group_api.cc
  DEPS stowage_it_scheduler stowage_testing_http stowage_testing_statefulgroup stowage_k8sclient stowage_statefulgroup)

file(GLOB tests CONFIGURE_DEPENDS *_test.cc)
# The crash tests need an operator that was built with failpoints.
if(NOT STOWAGE_FAILPOINTS)
  list(FILTER tests EXCLUDE REGEX crash_table_test)
endif()

stowage_test(stowage_operator_it LABEL integration TIMEOUT 1800 SECONDS 300
  PARTS life:GroupLifeIt updates:GroupUpdatesIt,DrainIt agents:AgentsIt,HookTokensIt crashes:CrashTableIt,OperatorResilienceIt
        volumes:GroupVolumesIt,ClaimRightsIt,RetainedClaimsIt
  SOURCES agent_world.cc volume_world.cc ${tests}
  DEPS stowage_it_operator)
set_property(TEST stowage_operator_it_life stowage_operator_it_updates APPEND PROPERTY LABELS main)
set_property(TEST stowage_operator_it PROPERTY COST 600)
set_property(TEST stowage_operator_it_life stowage_operator_it_updates PROPERTY COST 90)
add_dependencies(main-tests stowage_operator_it)
add_dependencies(stowage_operator_it stowage-operator stowage-scheduler)
