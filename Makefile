# Stowage's front door: every command people and CI use. `make` lists them.
SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
.ONESHELL:
.PHONY: help deps check-deps check-go build release install install-plugin install-test package package-test manifests image image-test test unit it monitoring chart e2e conformance conformance-mutations operator-mutations docs lint tidy fmt asan tsan fuzz bench bench-packing bench-packing-live bench-cluster bench-waiting bench-operator bench-simulate controlplane demo full clean

BUILD ?= build/dev
CTEST := ctest --output-on-failure --no-tests=error
IT_JOBS ?= 3
# How often an integration program may be tried: .ci/run says 2, and lists whom it needed that for.
IT_TRIES ?= 1
# Objects are shared between clones: paths inside the checkout do not count for ccache.
export CCACHE_BASEDIR := $(CURDIR)
export CCACHE_NOHASHDIR := 1
export CCACHE_MAXSIZE ?= 8G
# ccache asks for it as well: so that the image's build finds what builds outside of it compiled.
export LANG ?= C.UTF-8

PREFIX ?= /usr/local
# Not every shell expands the ~ of PREFIX=~/.local.
override PREFIX := $(patsubst ~/%,$(HOME)/%,$(PREFIX))
# CROSS=arm64 and RELEASE_FLAGS=-O0 come from the Dockerfile (docs/image.md).
CONFIGURE_RELEASE = cmake --preset release -DSTOWAGE_BUILD_BENCH=OFF $(if $(CROSS),--toolchain cmake/$(CROSS).cmake) \
  $(if $(RELEASE_FLAGS),"-DCMAKE_CXX_FLAGS_RELEASE=$(RELEASE_FLAGS) -DNDEBUG") >/dev/null

include scripts/packages.mk
PACKAGES := $(BUILD_PACKAGES) $(TEST_PACKAGES) $(LINT_PACKAGES)

help: ## list the targets
	@echo "Stowage $$(cat VERSION). Targets:"
	sed -nE 's/^([a-z0-9-]+):.*## (.*)/\1 \2/p' Makefile | while read -r name what; do printf '  %-23s%s\n' "$$name" "$$what"; done

deps: ## install the Debian packages for building, testing and linting (root or sudo)
	@missing=$$(scripts/missing_packages.sh $(PACKAGES))
	if [[ -z $$missing ]]; then echo "All packages are there."; exit 0; fi
	echo "Installing:" $$missing
	run=""; if [[ $$(id -u) -ne 0 ]]; then run=sudo; fi
	$$run apt-get update -qq
	DEBIAN_FRONTEND=noninteractive $$run apt-get install -y -qq --no-install-recommends $$missing >/dev/null

# Installs when it can without asking (root, or sudo without a password); else names the command.
check-deps:
	@missing=$$(scripts/missing_packages.sh $(PACKAGES))
	if [[ -z $$missing ]]; then exit 0; fi
	if [[ $$(id -u) -eq 0 ]] || sudo -n true 2>/dev/null; then $(MAKE) --no-print-directory deps PACKAGES="$(PACKAGES)"; exit 0; fi
	echo "Packages are missing:" $$missing; echo "Type: sudo make deps, or sudo apt-get install" $$missing; exit 1

check-go:
	@source scripts/lib/common.sh; require_go

build: check-deps ## build everything into build/dev
	@cmake --preset dev >/dev/null
	ninja -C $(BUILD)

release: PACKAGES := $(BUILD_PACKAGES)
release: check-deps ## build the optimised programs of a release into build/release
	@$(CONFIGURE_RELEASE)
	ninja -C build/release $(if $(JOBS),-j $(JOBS)) installable stowage_launcher
	if grep -q STOWAGE_FAILPOINTS build/release/cmd/{operator/stowage-operator,etcd-agent/stowage-etcd-agent}; then echo "the release has failpoints in it"; exit 1; fi
	source scripts/image/programs.sh; check_hardening build/release/cmd/*/stowage-* build/release/cmd/*/kubectl-stowage

install: release ## build and install programs, man pages, completion, CRD and client library into PREFIX (default /usr/local)
	@cmake --install build/release --prefix "$(PREFIX)" --strip

install-plugin: PACKAGES := $(BUILD_PACKAGES)
install-plugin: check-deps ## build and install only kubectl stowage, with its man pages and completion, into PREFIX
	@$(CONFIGURE_RELEASE)
	ninja -C build/release $(if $(JOBS),-j $(JOBS)) kubectl-stowage-manuals
	cmake --install build/release --prefix "$(PREFIX)" --strip --component plugin
	if [[ -z $${DESTDIR:-} && :$$PATH: != *":$(PREFIX)/bin:"* ]]; then echo 'kubectl finds the plugin after: export PATH="$(PREFIX)/bin:$$PATH"'; fi

install-test: PACKAGES := $(BUILD_PACKAGES) $(TEST_PACKAGES) $(SHELL_PACKAGES)
install-test: check-deps check-go ## test what cmake --install puts in place, and build the client example outside the checkout
	@cmake --preset dev >/dev/null
	ninja -C $(BUILD) installable
	tests/controlplane/controlplane.sh build
	tests/package/installed_test.py $(BUILD)
	tests/package/client_test.py $(BUILD)

package: ## build .deb files, plugin tarballs, krew manifest, chart and manifests into build/package (docs/packages.md)
	@[[ "$(TARGETS)" == host ]] || scripts/image/build.sh builder >/dev/null 2>&1 || $(MAKE) --no-print-directory check-deps PACKAGES="$(IMAGE_PACKAGES)"
	scripts/package/build.sh $(TARGETS)

package-test: package check-go ## build the packages, and install and use them in clean roots (root)
	@$(MAKE) --no-print-directory check-deps PACKAGES="$(PACKAGE_TEST_PACKAGES)"
	tests/package/package_test.py

manifests: ## write the chart as .tgz and as plain manifests into build/package; REGISTRY=... names the image's registry
	@scripts/package/manifests.sh build/package

image: ## build the container image into build/image (docker, podman or buildah; docs/image.md)
	@scripts/image/build.sh builder >/dev/null 2>&1 || $(MAKE) --no-print-directory check-deps PACKAGES="$(IMAGE_PACKAGES)"
	scripts/image/build.sh

image-test: image check-go ## build the container image and test its programs, read-only and without permissions (root)
	@tests/controlplane/controlplane.sh build
	source scripts/lib/common.sh
	if [[ $${ARCH:-$$(own_architecture)} == "$$(own_architecture)" ]]; then tests/image/image_test.py; exit; fi
	$(MAKE) --no-print-directory check-deps PACKAGES="$(PACKAGE_TEST_PACKAGES)"
	tests/package/arm64_image_test.py

controlplane: check-go ## build etcd, kube-apiserver and other control plane programs into ~/.cache/stowage (once)
	@tests/controlplane/controlplane.sh build all

test: unit it ## run unit tests, then integration tests on a real kube-apiserver

unit: check-deps ## run unit tests
	@cmake --preset dev >/dev/null
	ninja -C $(BUILD) unit-tests
	$(CTEST) --test-dir $(BUILD) -L unit -j 2

# Each program has a control plane of its own and waits more than it computes. What they need is built before: not with a test's
# time running out, nor by several at once.
it: build controlplane ## run integration tests on a real kube-apiserver and etcd (IT_JOBS programs at a time)
	@tests/tools/tools.sh build kwok helm helm4 helm-unittest kube-score
	rm -rf $(BUILD)/audit $(BUILD)/violations
	export STOWAGE_AUDIT_KEEP=$(CURDIR)/$(BUILD)/audit STOWAGE_VIOLATIONS=$(CURDIR)/$(BUILD)/violations
	$(CTEST) --test-dir $(BUILD) -L integration -j $(IT_JOBS) --repeat until-pass:$(IT_TRIES)
	if [[ -s $$STOWAGE_VIOLATIONS ]]; then echo "the operator broke an invariant, whatever a second try says:"; cat $$STOWAGE_VIOLATIONS; exit 1; fi
	tests/chart/rights_test.py $(BUILD)/audit

monitoring: check-deps check-go ## test metrics, rules and dashboards with a real Prometheus
	@cmake --preset dev >/dev/null
	ninja -C $(BUILD) stowage-scheduler stowage-operator
	tests/monitoring/live.py $(BUILD)

chart: check-deps check-go ## lint and render the Helm chart, and install it on a real kube-apiserver
	@cmake --preset dev >/dev/null
	ninja -C $(BUILD) stowage-scheduler stowage-operator
	tests/chart/render_test.py
	tests/chart/values_test.py
	tests/chart/definition_test.py
	tests/chart/install_test.py $(BUILD)
	tests/chart/flood_test.py $(BUILD)
	@[[ -d $(BUILD)/audit ]] || $(MAKE) --no-print-directory it
	tests/chart/rights_test.py $(BUILD)/audit

e2e: check-go ## test image and chart on a real node: kubelet, containerd and runc on this machine (root)
	@tests/e2e/e2e.sh check
	$(MAKE) --no-print-directory image
	tests/e2e/e2e.sh test

conformance: check-deps check-go ## compare decisions with kube-scheduler's own code on N=... generated cases (SEED=..., K8S=...)
	@cmake --preset dev >/dev/null
	ninja -C $(BUILD) stowage_scheduler_conformance_test
	STOWAGE_CONFORMANCE_CASES=$${N:-2000} STOWAGE_CONFORMANCE_SEED=$${SEED:-} STOWAGE_CONFORMANCE_FIRST=$${FIRST:-} \
	  STOWAGE_CONFORMANCE_TOTALS=$${TOTALS:-} STOWAGE_CONFORMANCE_STORE=1 \
	  $(BUILD)/tests/conformance/stowage_scheduler_conformance_test

conformance-mutations: check-deps check-go ## check that conformance finds planted bugs
	@tests/conformance/mutations.py

operator-mutations: check-deps ## check that the operator's tests find planted bugs
	@tests/unit/statefulgroup/mutations.py

docs: check-deps ## write the generated tables of metrics and alerts, the dashboards, the chart's values and CRD
	@cmake --preset dev >/dev/null
	ninja -C $(BUILD) stowage_docs_test
	STOWAGE_WRITE_DOCS=1 $(BUILD)/tests/unit/docs/stowage_docs_test --gtest_filter='*IsWhatTheProgramsRegister'
	scripts/dashboards.py
	scripts/chart_values.py
	scripts/alerts_table.py

lint: check-deps ## check format, includes, headers, scripts, file length, pages, alerts, planted bugs; run clang-tidy
	@scripts/lint/all.sh

fmt: ## format all C++ sources in place
	@git ls-files --cached --others --exclude-standard -- '*.h' '*.cc' | xargs clang-format-19 -i

# The model of groups one step less deep: deeper is the same code, over and over (make full).
asan: check-deps ## run unit tests under AddressSanitizer and UndefinedBehaviorSanitizer
	@cmake --preset asan >/dev/null
	ninja -C build/asan unit-tests
	export STOWAGE_MODEL_DEPTH=$${STOWAGE_MODEL_DEPTH:--1}
	ASAN_OPTIONS=detect_stack_use_after_return=1 UBSAN_OPTIONS=print_stacktrace=1 $(CTEST) --test-dir build/asan -L unit -j 2

tsan: check-deps ## run unit tests of threaded code under ThreadSanitizer
	@cmake --preset tsan >/dev/null
	ninja -C build/tsan threaded-tests
	TSAN_OPTIONS="suppressions=$(CURDIR)/tests/tsan.supp history_size=4 second_deadlock_stack=1" \
	  $(CTEST) --test-dir build/tsan -L threaded -j 2

fuzz: check-deps ## run every fuzz target for FUZZ_SECONDS (default 20) each
	@cmake --preset fuzz >/dev/null
	ninja -C build/fuzz
	scripts/fuzz.sh build/fuzz $${FUZZ_SECONDS:-20}

bench: check-deps ## build and run the benchmarks (release build)
	@cmake --preset release >/dev/null
	ninja -C build/release
	scripts/bench.sh build/release

bench-packing: check-deps ## compare placement policies on the traces in DATA=folder and on generated workloads: OUT=file.json SEEDS
	@cmake --preset release >/dev/null
	ninja -C build/release packing_quality
	build/release/bench/packing_quality $(if $(DATA),--data $(DATA)) --seeds $(or $(SEEDS),10) --out $(or $(OUT),build/packing.json)
	$(if $(DATA),bench/packing_quality/plot.py $(or $(OUT),build/packing.json) $(basename $(or $(OUT),build/packing.json)).svg)

bench-packing-live: check-deps check-go ## give a trace's pods to the real scheduler and compare it with the replay: DATA PERCENT SEED MODES
	@cmake --preset release >/dev/null
	ninja -C build/release stowage-scheduler packing_live_workload
	tests/controlplane/controlplane.sh build
	bench/packing_live/run.py

bench-cluster: check-deps check-go ## compare Stowage with kube-scheduler, or with an earlier build, on a real kube-apiserver: NODES PODS WORKLOADS REPEAT RATE BEFORE
	@cmake --preset release >/dev/null
	ninja -C build/release stowage-scheduler
	tests/controlplane/controlplane.sh build etcd kube-apiserver kubectl kube-scheduler
	source scripts/lib/common.sh; require_go
	(cd tests/controlplane && go test ./load && go build -o $(CURDIR)/build/release/bench-load ./load)
	bench/cluster/run.py

bench-waiting: check-deps check-go ## measure how soon a new pod is bound while 10,000 other pods wait: NODES WAITING KINDS ROUNDS
	@cmake --preset release >/dev/null
	ninja -C build/release stowage-scheduler
	tests/controlplane/controlplane.sh build
	bench/cluster/waiting.py

bench-operator: check-deps check-go ## measure how soon a lost member returns while another namespace changes 1,000 groups: GROUPS
	@cmake --preset release >/dev/null
	ninja -C build/release stowage-operator
	tests/controlplane/controlplane.sh build
	bench/operator/turns.py --groups $(or $(GROUPS),1000)

bench-simulate: check-deps ## measure kubectl stowage simulate and explain on a generated cluster: NODES PODS REPEAT ONLY
	@cmake --preset release >/dev/null
	ninja -C build/release kubectl-stowage
	bench/simulate/run.py

demo: PACKAGES := $(BUILD_PACKAGES) $(TEST_PACKAGES)
demo: check-deps check-go ## watch Stowage schedule 300 pods and run a group on a real local control plane
	@cmake --preset dev >/dev/null
	ninja -C $(BUILD) stowage-scheduler stowage-operator kubectl-stowage
	demo/demo.sh

full: check-deps check-go ## run everything, for hours; PARTS="..." selects parts (scripts/full.sh --help)
	@scripts/full.sh $(PARTS)

clean: ## remove build/, but not the caches in ~/.cache
	@rm -rf build
