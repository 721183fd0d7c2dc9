stowage_test(stowage_two_schedulers_it LABEL integration TIMEOUT 900 SECONDS 30
  SOURCES two_schedulers_test.cc degradation_test.cc
  DEPS stowage_it_scheduler)
add_dependencies(stowage_two_schedulers_it stowage-scheduler)
stowage_script_test(stowage_whole_cluster_it whole_cluster_test.py LABEL integration TIMEOUT 900 SECONDS 150
  PROGRAMS stowage-scheduler kubectl-stowage)
stowage_script_test(stowage_shared_nodes_it shared_nodes_test.py LABEL integration TIMEOUT 900 SECONDS 150
  PROGRAMS stowage-scheduler kubectl-stowage)
stowage_script_test(stowage_databases_it databases_test.py LABEL integration TIMEOUT 900 SECONDS 60
  PROGRAMS stowage-scheduler kubectl-stowage)
