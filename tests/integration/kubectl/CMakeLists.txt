stowage_test(stowage_kubectl_it MAIN LABEL integration TIMEOUT 600
  SOURCES kubectl_test.cc
  DEPS stowage_it_operator stowage_kubectl_cmd)
add_dependencies(stowage_kubectl_it kubectl-stowage stowage-operator stowage-scheduler)

stowage_script_test(stowage_kubectl_connection_it connection_test.py MAIN LABEL integration TIMEOUT 300 SECONDS 10
  PROGRAMS kubectl-stowage)
stowage_script_test(stowage_kubectl_evictions_it evictions_test.py LABEL integration TIMEOUT 600 SECONDS 70
  PROGRAMS stowage-scheduler kubectl-stowage)
