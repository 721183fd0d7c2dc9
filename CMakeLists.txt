# Stowage: a secondary Kubernetes scheduler and an operator for replicated stateful groups.
# One target per folder (cmake/stowage_targets.cmake).
# scripts/lint/include_direction.py checks the direction of their dependencies.
# Only the client library and STOWAGE_SYSTEM_TOOLS accept the older version (cmake/required_tools.cmake).
cmake_minimum_required(VERSION 3.25...4.4)
file(STRINGS VERSION STOWAGE_VERSION LIMIT_COUNT 1)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS VERSION)
include(cmake/prefer_clang.cmake)
project(stowage VERSION ${STOWAGE_VERSION} LANGUAGES C CXX)

set(CMAKE_C_STANDARD 23)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
# No source uses modules, and the search for them would preprocess each source twice.
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)

# Inside another project (FetchContent, add_subdirectory) Stowage is only its client library, built with that project's settings.
if(NOT PROJECT_IS_TOP_LEVEL)
  include(cmake/subproject.cmake)
  return()
endif()

set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

option(STOWAGE_BUILD_TESTS "Build unit and integration tests" ON)
option(STOWAGE_BUILD_BENCH "Build benchmarks" OFF)
option(STOWAGE_BUILD_FUZZ "Build libFuzzer targets (clang only)" OFF)
option(STOWAGE_FAILPOINTS "Compile failpoints in (never in release builds)" ON)
option(STOWAGE_QUICK_BUILD "Compile larger batches, and optimise only the code in which tests spend their time" OFF)
set(STOWAGE_SANITIZE "" CACHE STRING "Sanitizers for the whole build: address,undefined or thread")

include(cmake/required_tools.cmake)
include(cmake/batches.cmake)
include(cmake/compiler.cmake)
include(cmake/client_dependencies.cmake)
include(cmake/dependencies.cmake)
include(cmake/precompiled_headers.cmake)
include(cmake/stowage_targets.cmake)
include(cmake/version.cmake)

add_subdirectory(lib)
add_subdirectory(cmd)
include(cmake/client.cmake)
add_subdirectory(packaging)
if(STOWAGE_BUILD_TESTS OR STOWAGE_BUILD_BENCH OR STOWAGE_BUILD_FUZZ)
  enable_testing()
  # Tests and benchmarks use these.
  add_subdirectory(bench/replay)
  add_subdirectory(bench/scenarios)
  add_subdirectory(tests)
endif()
if(STOWAGE_BUILD_BENCH)
  add_subdirectory(bench)
endif()
