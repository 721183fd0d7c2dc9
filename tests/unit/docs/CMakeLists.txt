# Checks that the committed files that are generated from the programs are up to date.
stowage_test(stowage_docs_test DEPS stowage_scheduler_cmd stowage_operator_cmd)
