stowage_script_test(stowage_bad_nodes_it bad_nodes_test.py LABEL integration TIMEOUT 900 SECONDS 30 PROGRAMS stowage-scheduler)
