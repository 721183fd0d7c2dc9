stowage_script_test(stowage_agent_it agent_test.py LABEL integration TIMEOUT 600 SECONDS 20 PROGRAMS stowage-agent stowage-operator)
