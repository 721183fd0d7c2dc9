stowage_script_test(stowage_warm_nodes_it warm_nodes_test.py LABEL integration TIMEOUT 900 SECONDS 30 PROGRAMS stowage-scheduler)
