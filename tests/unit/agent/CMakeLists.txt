stowage_script_test(stowage_agent_test agent_test.py SECONDS 15 PROGRAMS stowage-agent)
# This makes `make test ONLY=agent` build the program.
add_custom_target(stowage_agent_test_programs ALL DEPENDS stowage-agent)
