# These tests need the same as tests/integration/standin, plus ip, nft and micromamba (tests/tools/databases.py).
# make full runs their long versions.
stowage_script_test(stowage_recipes_it recipes_test.py LABEL integration TIMEOUT 1800 SECONDS 240
  PROGRAMS stowage-scheduler stowage-operator stowage-agent stowage-etcd-agent)
stowage_script_test(stowage_recipes_faults_it faults_test.py LABEL integration TIMEOUT 1800 SECONDS 300
  PROGRAMS stowage-scheduler stowage-operator stowage-agent stowage-etcd-agent kubectl-stowage)
stowage_script_test(stowage_cut_off_it cut_off_test.py LABEL integration TIMEOUT 900 SECONDS 60
  PROGRAMS stowage-scheduler stowage-operator stowage-agent stowage-etcd-agent)
set_tests_properties(stowage_cut_off_it stowage_recipes_it stowage_recipes_faults_it PROPERTIES RESOURCE_LOCK standin)
stowage_script_test(stowage_valkey_scripts_it valkey_scripts_test.py LABEL integration TIMEOUT 120 SECONDS 1)
stowage_script_test(stowage_postgresql_scripts_it postgresql_scripts_test.py LABEL integration TIMEOUT 120 SECONDS 1)
stowage_script_test(stowage_zookeeper_scripts_it zookeeper_scripts_test.py LABEL integration TIMEOUT 120 SECONDS 1)
