foreach(program scheduler operator kubectl-stowage etcd-agent agent)
  add_subdirectory(${program})
endforeach()
