# Toolchain file: build for arm64 on amd64, with Debian's cross compiler and its packages NAME:arm64 (scripts/packages.mk).
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_C_COMPILER aarch64-linux-gnu-gcc)
set(CMAKE_CXX_COMPILER aarch64-linux-gnu-g++)
# Runs the programs for their --help, and the loader for the list of their libraries.
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64 CACHE STRING "Runs programs for arm64")
