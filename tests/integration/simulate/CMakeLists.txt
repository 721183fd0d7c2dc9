stowage_script_test(stowage_simulate_it simulate_test.py MAIN LABEL integration TIMEOUT 900 SECONDS 40
  PROGRAMS stowage-scheduler kubectl-stowage)
