# The Debian packages of the project, by what needs them; the Makefile and the Dockerfile read them here.
TOOL_PACKAGES := g++ cmake ninja-build ccache mold git python3 openssl dpkg-dev
HEADER_PACKAGES := nlohmann-json3-dev libcli11-dev libexpected-dev
LIBRARY_PACKAGES := libcpprest-dev libssl-dev libyaml-cpp-dev prometheus-cpp-dev libsimdjson-dev \
  libspdlog-dev libfmt-dev libxxhash-dev zlib1g-dev libcctz-dev libre2-dev
# CROSS=arm64: the compiler, an emulator and the libraries of that architecture. The Dockerfile sets it; on your own machine these
# packages could replace the native ones.
CROSS_PACKAGES_arm64 := g++-aarch64-linux-gnu qemu-user
BUILD_PACKAGES := $(TOOL_PACKAGES) $(HEADER_PACKAGES) $(CROSS_PACKAGES_$(CROSS)) $(addsuffix $(if $(CROSS),:$(CROSS)),$(LIBRARY_PACKAGES))
TEST_PACKAGES := ca-certificates tzdata lua5.1 libcpp-httplib-dev libgtest-dev libgmock-dev librapidcheck-dev libbenchmark-dev python3-yaml
LINT_PACKAGES := clang-19 clang-tidy-19 clang-format-19 libclang-rt-19-dev shellcheck python3-venv
# Of no use where docker or podman builds images.
IMAGE_PACKAGES := ca-certificates buildah debootstrap
# Without a helm in the PATH, a script of the tests provides one.
HELM_PACKAGES := ca-certificates python3-yaml
PUBLISH_PACKAGES := skopeo $(HELM_PACKAGES)
# tests/package: the shells whose completion is tested, and the emulator for arm64.
SHELL_PACKAGES := zsh fish man-db
PACKAGE_TEST_PACKAGES := debootstrap qemu-user-static python3-yaml
PUBLISH_TEST_PACKAGES := $(PUBLISH_PACKAGES) docker-registry apache2-utils

.PHONY: print-build-packages
print-build-packages:
	@echo $(BUILD_PACKAGES)
