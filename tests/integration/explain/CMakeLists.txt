stowage_script_test(stowage_explain_commands_it commands_test.py LABEL integration TIMEOUT 600 SECONDS 30
  PROGRAMS kubectl-stowage)
