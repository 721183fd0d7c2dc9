# The crash tests need a build with failpoints.
if(STOWAGE_FAILPOINTS)
  set(crashes crash_test.cc)
endif()

# Real etcd members under the real operator, on nodes that run pods as processes. Needs what the stand-in needs.
stowage_test(stowage_etcd_group_it LABEL integration TIMEOUT 1800 SECONDS 600
  SOURCES etcd_group_world.cc numbered_writer.cc etcd_group_test.cc absence_test.cc tls_test.cc primary_replica_test.cc ${crashes}
  DEPS stowage_it_operator stowage_it_standin)
add_dependencies(stowage_etcd_group_it stowage-agent stowage-etcd-agent stowage-operator stowage-scheduler kubectl-stowage)
# The long test in which agents crash runs only in make full, which starts the program without this filter.
set_tests_properties(stowage_etcd_group_it PROPERTIES RESOURCE_LOCK standin ENVIRONMENT "GTEST_FILTER=-EtcdCrashIt.RequestsToCrashedAgentsAreRepeated")
