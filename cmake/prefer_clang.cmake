# Selects clang 19 or newer, which compiles unoptimised code twice as fast as gcc. Include this file before project().
# With STOWAGE_PREFER_CLANG, CXX overrides the choice, and a machine without clang uses its default compiler.
# With STOWAGE_REQUIRE_CLANG, a missing clang is an error. An existing build folder always keeps its compiler.
if(CMAKE_CXX_COMPILER OR CMAKE_TOOLCHAIN_FILE)
  return()
endif()
if(NOT STOWAGE_REQUIRE_CLANG AND (NOT STOWAGE_PREFER_CLANG OR NOT "$ENV{CXX}" STREQUAL ""))
  return()
endif()

function(stowage_check_clang usable program)
  execute_process(COMMAND ${program} -dumpversion OUTPUT_VARIABLE version ERROR_QUIET)
  if(NOT version VERSION_GREATER_EQUAL 19)
    set(${usable} FALSE PARENT_SCOPE)
    return()
  endif()
  # clang uses the standard library of the newest gcc, whose headers may not be installed.
  execute_process(COMMAND ${program} -std=c++20 -fsyntax-only -include version -x c++ /dev/null
    RESULT_VARIABLE status OUTPUT_QUIET ERROR_QUIET)
  if(NOT status EQUAL 0)
    message(NOTICE "${program} cannot find the C++ standard library, so the build does not use it.")
    set(${usable} FALSE PARENT_SCOPE)
  endif()
endfunction()

# The version that CI uses comes first.
find_program(clang_program NAMES clang++-19 clang++ VALIDATOR stowage_check_clang NO_CACHE)
if(clang_program)
  set(CMAKE_CXX_COMPILER ${clang_program} CACHE FILEPATH "The C++ compiler")
endif()
if(STOWAGE_REQUIRE_CLANG)
  if(NOT clang_program)
    message(FATAL_ERROR "This preset needs clang 19 or newer. On Debian, run: make deps")
  endif()
  string(REGEX REPLACE "\\+\\+([^/]*)$" "\\1" clang_for_c ${clang_program})
  set(CMAKE_C_COMPILER ${clang_for_c} CACHE FILEPATH "The C compiler")
endif()
