stowage_library(stowage_replay DEPS stowage_base stowage_placement)
target_include_directories(stowage_replay PUBLIC ${PROJECT_SOURCE_DIR}/bench)
