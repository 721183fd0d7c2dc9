# Precompiles the system headers that most batches include, for clang's quick build (docs/decisions/0019).
# The result names no file of the checkout, so ccache can share it between checkouts, and with it all that was compiled with it.
if(STOWAGE_QUICK_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND NOT STOWAGE_SANITIZE AND NOT CMAKE_BUILD_TYPE
    AND CCACHE_PROGRAM)
  # Without this, ccache caches nothing that uses a precompiled header.
  list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros)
  set(headers algorithm array atomic chrono cmath condition_variable deque filesystem functional list map memory optional ranges set
    span stop_token string thread unordered_map unordered_set variant vector nlohmann/json.hpp)
  list(TRANSFORM headers PREPEND "-include;")
  find_path(JSON_INCLUDE_DIR nlohmann/json.hpp REQUIRED)
  # The input must be a file outside the checkout. It is a plain one, because warnings in the input are not suppressed.
  find_file(PRECOMPILED_INPUT inttypes.h REQUIRED)
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_COMPILER_ARG1} ${CMAKE_CXX_FLAGS}")
  # clang refuses a header that was compiled for another level of optimisation, or for another standard.
  foreach(level 0 1)
    # This runs in every build, and ccache compares the headers' contents. An upgraded package keeps old times on its files, so
    # ninja would not notice the change, and clang would refuse the stale result.
    add_custom_target(stowage_system_headers_O${level} COMMENT "Precompiling system headers for -O${level}" VERBATIM
      COMMAND ${CMAKE_CXX_COMPILER_LAUNCHER} ${CMAKE_CXX_COMPILER} ${flags} -std=c++${CMAKE_CXX_STANDARD} -O${level} -fPIC
        -D_GLIBCXX_ASSERTIONS -I${JSON_INCLUDE_DIR} -fpch-instantiate-templates -Xclang -fno-pch-timestamp ${headers}
        -o system_headers_O${level}.pch -x c++-header -c ${PRECOMPILED_INPUT})
  endforeach()
endif()

# stowage_compile_at(target level): compiles the target with -O0 or -O1, and with the precompiled headers of that level.
function(stowage_compile_at target level)
  target_compile_options(${target} PRIVATE -O${level})
  # STOWAGE_EDITED can set a source of an optimised target to -O0.
  if(TARGET stowage_system_headers_O${level} AND NOT (level AND STOWAGE_EDITED AND target MATCHES "${STOWAGE_EDITED}"))
    add_dependencies(${target} stowage_system_headers_O${level})
    set(option "SHELL:-include-pch \"${PROJECT_BINARY_DIR}/system_headers_O${level}.pch\"")
    target_compile_options(${target} PRIVATE -fPIC "$<$<STREQUAL:$<TARGET_PROPERTY:CXX_STANDARD>,${CMAKE_CXX_STANDARD}>:${option}>")
  endif()
endfunction()
