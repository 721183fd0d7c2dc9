stowage_library(stowage_cel OPTIMISED DEPS stowage_base stowage_kubeapi PRIVATE_DEPS ${RE2_LIBRARY})
target_include_directories(stowage_cel SYSTEM PRIVATE ${RE2_INCLUDE_DIR})
