# Everything but main is a library, so that tests can link what the program does.
stowage_library(stowage_kubectl_cmd DEPS stowage_statefulgroup stowage_check stowage_explain stowage_drains stowage_simulation stowage_k8sclient stowage_program
  PRIVATE_DEPS nlohmann_json::nlohmann_json)
target_include_directories(stowage_kubectl_cmd PUBLIC ${CMAKE_SOURCE_DIR})

add_executable(kubectl-stowage main.cc)
stowage_optimise(kubectl-stowage OFF)
target_link_libraries(kubectl-stowage PRIVATE stowage_options stowage_kubectl_cmd)
