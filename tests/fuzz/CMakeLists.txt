# Fuzz targets (fuzz_target.h). The preset fuzz builds a libFuzzer program <target>_fuzz for each. In every
# build with tests, stowage_fuzz_replay_test runs all of them on tests/fuzz/corpus/<target>/.
add_custom_target(fuzz-targets)

# stowage_fuzz_target(names... SOURCES files DEPS targets): declares the fuzz targets that `files` register.
# Every name needs seeds in corpus/<name>/.
function(stowage_fuzz_target)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPS" ${ARGN})
  set(replay_sources ${replay_sources} ${ARG_SOURCES} PARENT_SCOPE)
  set(replay_libraries ${replay_libraries} ${ARG_DEPS} PARENT_SCOPE)
  if(STOWAGE_BUILD_FUZZ)
    list(GET ARG_UNPARSED_ARGUMENTS 0 first)
    add_library(fuzz_objects_${first} OBJECT ${ARG_SOURCES} fuzz_target.cc)
    target_link_libraries(fuzz_objects_${first} PRIVATE stowage_options stowage_base ${ARG_DEPS})
    target_include_directories(fuzz_objects_${first} PRIVATE ${CMAKE_SOURCE_DIR}/tests)
    foreach(name ${ARG_UNPARSED_ARGUMENTS})
      add_executable(${name}_fuzz libfuzzer_main.cc $<TARGET_OBJECTS:fuzz_objects_${first}>)
      target_compile_definitions(${name}_fuzz PRIVATE STOWAGE_FUZZ_NAME="${name}")
      target_include_directories(${name}_fuzz PRIVATE ${CMAKE_SOURCE_DIR}/tests)
      target_link_libraries(${name}_fuzz PRIVATE stowage_options stowage_base ${ARG_DEPS})
      target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
      add_dependencies(fuzz-targets ${name}_fuzz)
    endforeach()
  endif()
endfunction()

stowage_fuzz_target(decode_pod decode_node decode_namespace decode_lease decode_event
  decode_persistent_volume decode_claim decode_storage_class decode_csi_node decode_csi_driver
  decode_csi_capacity decode_volume_attachment decode_disruption_budget decode_pod_group decode_workload decode_devices
  decode_stateful_group decode_member_pod decode_controller_revision decode_owned_service decode_status extender_answers hook_answers quantity time_text json_string
  SOURCES kubeapi_fuzz.cc DEPS stowage_kubeapi)

stowage_fuzz_target(kubeconfig exec_credential server_url warning_header base64_text watch_lines
  SOURCES k8sclient_fuzz.cc DEPS stowage_k8sclient)

stowage_fuzz_target(revision_data live_object
  SOURCES statefulgroup_fuzz.cc DEPS stowage_statefulgroup)

stowage_fuzz_target(group_pass
  SOURCES group_pass_fuzz.cc DEPS stowage_statefulgroup nlohmann_json::nlohmann_json)

stowage_fuzz_target(etcd_answers peer_words etcd_config agent_requests token_review
  SOURCES etcd_agent_fuzz.cc DEPS stowage_etcd_agent nlohmann_json::nlohmann_json)

stowage_fuzz_target(device_selector SOURCES cel_fuzz.cc DEPS stowage_cel)

stowage_fuzz_target(http_request signed_token
  SOURCES serving_fuzz.cc DEPS stowage_hookserver)

stowage_fuzz_target(scheduler_config cluster_file manifest_file
  SOURCES files_fuzz.cc DEPS stowage_input)

if(STOWAGE_BUILD_TESTS)
  # The etcd agent's identifiers clash with the operator's, so its source stays out of the unity build.
  list(REMOVE_ITEM replay_sources etcd_agent_fuzz.cc)
  stowage_test(stowage_fuzz_replay_test SOURCES replay_main.cc fuzz_target.cc ${replay_sources} DEPS stowage_base ${replay_libraries})
  target_sources(stowage_fuzz_replay_test PRIVATE etcd_agent_fuzz.cc)
endif()
