# yaml-cpp 0.8 calls its target yaml-cpp::yaml-cpp. Earlier versions know only yaml-cpp, which is what Stowage links.
if(NOT TARGET yaml-cpp AND TARGET yaml-cpp::yaml-cpp)
  add_library(yaml-cpp INTERFACE IMPORTED)
  target_link_libraries(yaml-cpp INTERFACE yaml-cpp::yaml-cpp)
endif()
