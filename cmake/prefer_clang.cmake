# Selects clang 19 if STOWAGE_PREFER_CLANG is set, because it compiles unoptimised code twice as fast as gcc.
# An existing build folder keeps its compiler, and CXX selects that of a new one. Include this file before project().
if(NOT STOWAGE_PREFER_CLANG OR CMAKE_CXX_COMPILER OR CMAKE_TOOLCHAIN_FILE OR NOT "$ENV{CXX}" STREQUAL "")
  return()
endif()
find_program(clang_program clang++-19 NO_CACHE)
if(NOT clang_program)
  return()
endif()
# clang uses the standard library of the newest gcc, whose headers may not be installed.
execute_process(COMMAND ${clang_program} -std=c++20 -fsyntax-only -include version -x c++ /dev/null
  RESULT_VARIABLE clang_status OUTPUT_QUIET ERROR_QUIET)
if(clang_status EQUAL 0)
  set(CMAKE_CXX_COMPILER ${clang_program} CACHE FILEPATH "The C++ compiler")
else()
  message(NOTICE "${clang_program} cannot find the C++ standard library, so the build uses the default compiler and takes longer.")
endif()
