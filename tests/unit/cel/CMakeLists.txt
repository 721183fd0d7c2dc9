stowage_test(stowage_cel_test DEPS stowage_cel)
