stowage_test_helpers(stowage_it_standin
  SOURCES stand_in.cc etcd_client.cc DEPS stowage_it_scheduler)

# This test cannot run in parallel with etcd_group, because both build the stand-in and give its pods the same addresses.
# Needs go and the modules of tests/controlplane, and permission to create Linux namespaces.
stowage_test(stowage_standin_it LABEL integration TIMEOUT 900 SECONDS 30
  SOURCES stand_in_world.cc etcd_pod_test.cc containers_test.cc
  DEPS stowage_it_standin)
set_tests_properties(stowage_standin_it PROPERTIES RESOURCE_LOCK standin)
