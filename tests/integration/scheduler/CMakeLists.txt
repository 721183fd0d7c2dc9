# Helpers that run the scheduler as a process and build objects for it. Several test programs share them.
stowage_test_helpers(stowage_it_scheduler
  SOURCES cluster_objects.cc rest.cc scheduler_process.cc
  DEPS stowage_testing_controlplane stowage_testing_process stowage_kubeapi nlohmann_json::nlohmann_json OpenSSL::SSL cpp-httplib)

stowage_test(stowage_scheduler_it MAIN LABEL integration TIMEOUT 900 SHARDS 2 SECONDS 160
  SOURCES config_reload_test.cc credentials_test.cc failure_test.cc main_path_test.cc preemption_test.cc
  DEPS stowage_it_scheduler)
add_dependencies(stowage_scheduler_it stowage-scheduler)
