stowage_script_test(stowage_simulate_it simulate_test.py MAIN LABEL integration TIMEOUT 900 SECONDS 40
  PROGRAMS stowage-scheduler kubectl-stowage)
stowage_test(stowage_manifest_it LABEL integration SECONDS 20
  SOURCES manifest_pods_test.cc
  DEPS stowage_planning stowage_testing_controlplane)
stowage_script_test(stowage_right_size_it right_size_test.py LABEL integration TIMEOUT 600 SECONDS 25
  PROGRAMS stowage-scheduler kubectl-stowage)
stowage_script_test(stowage_job_durations_it job_durations_test.py LABEL integration TIMEOUT 600 SECONDS 15
  PROGRAMS stowage-scheduler kubectl-stowage)
