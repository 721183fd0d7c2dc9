stowage_script_test(stowage_agent_test agent_test.py SECONDS 15 PROGRAMS stowage-agent)
add_dependencies(unit-tests stowage-agent)
