# Everything but main is a library, so that tests can link what the program does.
stowage_library(stowage_operator_cmd DEPS stowage_statefulgroup stowage_conventions stowage_controlloop stowage_k8sclient stowage_serving
  stowage_program PRIVATE_DEPS nlohmann_json::nlohmann_json)
target_include_directories(stowage_operator_cmd PUBLIC ${CMAKE_SOURCE_DIR})

add_executable(stowage-operator main.cc)
stowage_optimise(stowage-operator OFF)
target_link_libraries(stowage-operator PRIVATE stowage_options stowage_operator_cmd)
