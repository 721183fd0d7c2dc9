# Version and commit, stamped at build time into one small object so that a new commit recompiles
# one file only.
add_custom_target(stowage_commit ALL
  COMMAND ${CMAKE_COMMAND} -DOUT=${PROJECT_BINARY_DIR}/generated/stowage_commit.h
          -DSOURCE=${PROJECT_SOURCE_DIR} -P ${PROJECT_SOURCE_DIR}/cmake/write_commit.cmake
  BYPRODUCTS ${PROJECT_BINARY_DIR}/generated/stowage_commit.h)

file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/stowage_paths.h @ONLY CONTENT
"// Where this build lies, for tests.
#pragma once
#define STOWAGE_SOURCE_DIR \"@PROJECT_SOURCE_DIR@\"
#define STOWAGE_BINARY_DIR \"@PROJECT_BINARY_DIR@\"
")
