stowage_script_test(stowage_rebalancing_it rebalancing_test.py LABEL integration TIMEOUT 900 SECONDS 60
  PROGRAMS stowage-scheduler stowage-operator kubectl-stowage)
stowage_script_test(stowage_rebalancing_trouble_it trouble_test.py LABEL integration TIMEOUT 900 SECONDS 90
  PROGRAMS stowage-scheduler kubectl-stowage)
stowage_script_test(stowage_start_first_it start_first_test.py LABEL integration TIMEOUT 900 SECONDS 90
  PROGRAMS stowage-scheduler kubectl-stowage)
stowage_script_test(stowage_eviction_webhook_it webhook_test.py LABEL integration TIMEOUT 900 SECONDS 90
  PROGRAMS stowage-scheduler)
