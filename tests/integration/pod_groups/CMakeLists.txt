stowage_script_test(stowage_pod_groups_it pod_groups_test.py LABEL integration TIMEOUT 600 SECONDS 50
  PROGRAMS stowage-scheduler)
