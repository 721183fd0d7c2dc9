stowage_script_test(stowage_pod_group_cases_it pod_group_cases_test.py LABEL integration TIMEOUT 900 SECONDS 70 PROGRAMS stowage-scheduler ARGUMENTS stowage)
