# What programs and tests need beyond client_dependencies.cmake. `make deps` installs it on Debian.

# stowage_require_file(library path|library variable file): for a library that has no package for CMake.
macro(stowage_require_file library kind variable file)
  cmake_language(CALL find_${kind} ${variable} ${file})
  if(NOT ${variable})
    list(APPEND STOWAGE_MISSING ${library})
  endif()
endmacro()

stowage_require(CLI11)
stowage_require(prometheus-cpp)
stowage_require(ZLIB)
stowage_require_file(Boost path BEAST_INCLUDE_DIR boost/beast/http/parser.hpp)
stowage_require_file(xxHash path XXHASH_INCLUDE_DIR xxhash.h)
stowage_require_file(cctz path CCTZ_INCLUDE_DIR cctz/time_zone.h)
stowage_require_file(cctz library CCTZ_LIBRARY cctz)
if(STOWAGE_BUILD_TESTS)
  stowage_require(GTest)
  stowage_require_file(cpp-httplib path HTTPLIB_INCLUDE_DIR httplib.h)
  stowage_require_file(cpp-httplib library HTTPLIB_LIBRARY cpp-httplib)
  stowage_require_file(GoogleMock path GMOCK_INCLUDE_DIR gmock/gmock.h)
  stowage_require_file(RapidCheck library RAPIDCHECK_LIBRARY rapidcheck)
endif()
if(STOWAGE_BUILD_BENCH)
  stowage_require(benchmark)
endif()
stowage_report_missing("On Debian, type: make deps. Elsewhere, install them with their headers (scripts/packages.mk has Debian's names), \
or name their folder in CMAKE_PREFIX_PATH. Then repeat your command.")
