add_test(NAME stowage_simulate_it COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/simulate_test.py ${CMAKE_BINARY_DIR})
set_tests_properties(stowage_simulate_it PROPERTIES LABELS integration TIMEOUT 900 COST 40)
