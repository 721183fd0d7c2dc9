# All commands for developers and CI. `make` lists them.
SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
.ONESHELL:
.PHONY: help deps check-deps check-lint-deps check-go build release install install-plugin install-test package package-test publish publish-test github-release site site-test manifests image image-test test test-all test-rest unit it monitoring chart e2e conformance conformance-mutations operator-mutations rebalancer-mutations plan-mutations docs lint tidy fmt asan tsan rebalance-tsan fuzz bench bench-packing bench-packing-live bench-device-packing bench-device-packing-live bench-cluster bench-waiting bench-gangs bench-devices bench-operator bench-simulate bench-plans bench-single-replicas bench-rebalancing controlplane demo full clean

BUILD ?= build/dev
CTEST := ctest --output-on-failure --no-tests=error
IT_JOBS ?= 4
# Attempts for each integration test program. A program that needs a retry has a bug.
IT_TRIES ?= 1
# More compilers than cores only take more memory.
NINJA = ninja -j $(or $(JOBS),$$(nproc))
TSAN := suppressions=$(CURDIR)/tests/tsan.supp history_size=4 second_deadlock_stack=1
CONTROLPLANE := tests/controlplane/controlplane.sh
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
PACKAGES := $(BUILD_PACKAGES) $(TEST_PACKAGES)

# $(call integration,OPTIONS): the integration tests that these options of ctest select. Each program has a control plane of its
# own, whose Go programs get memory in return for CPU time. The audit logs and the broken invariants stay in the build folder.
define integration
echo "Integration tests on $$($(CONTROLPLANE) describe)"
export STOWAGE_AUDIT_KEEP="$(abspath $(BUILD))/audit" STOWAGE_VIOLATIONS="$(abspath $(BUILD))/violations"
GOGC=300 $(CTEST) --test-dir $(BUILD) $(1) -j $(IT_JOBS) --repeat until-pass:$(IT_TRIES)
if [[ -s $$STOWAGE_VIOLATIONS ]]; then echo "the operator broke an invariant:"; cat "$$STOWAGE_VIOLATIONS"; exit 1; fi
endef

##@ Every day

demo: check-deps ## watch Stowage schedule 300 pods and run a group on a real local control plane
	@assets=$$($(CONTROLPLANE) provide); eval "$$assets"
	cmake --preset dev >/dev/null
	$(NINJA) -C $(BUILD) stowage-scheduler stowage-operator kubectl-stowage
	demo/demo.sh

build: check-deps ## build everything into build/dev
	@cmake --preset dev >/dev/null
	$(NINJA) -C $(BUILD)

# The control plane comes first, so that you learn at once if it must be compiled.
test: check-deps ## run all unit tests, and the main jobs on a real kube-apiserver
	@assets=$$($(CONTROLPLANE) provide); eval "$$assets"
	tests/tools/tools.sh build helm helm4
	cmake --preset dev >/dev/null
	$(NINJA) -C $(BUILD) unit-tests main-tests
	$(CTEST) --test-dir $(BUILD) -L unit -j 2
	rm -rf $(BUILD)/audit $(BUILD)/violations
	$(call integration,-L main)
	echo "All tests passed on $$($(CONTROLPLANE) describe). make test-all runs the others, too."

lint: check-lint-deps ## check format, includes, scripts, pages and alerts; run clang-tidy on changed files
	@scripts/lint/all.sh

fmt: ## format all C++ sources in place
	@$(MAKE) --no-print-directory check-deps PACKAGES=clang-format-19
	git ls-files --cached --others --exclude-standard -- '*.h' '*.cc' | xargs clang-format-19 -i

##@ More tests

test-all: unit it ## run every unit and integration test, on the pinned Kubernetes version

test-rest: build controlplane ## after make test on the same K8S: run the other integration tests, except those that match EXCEPT=regex
	@$(call integration,-L integration -LE main $(if $(EXCEPT),-E '$(EXCEPT)'))
	tests/chart/rights_test.py $(BUILD)/audit

unit: check-deps ## run unit tests
	@cmake --preset dev >/dev/null
	$(NINJA) -C $(BUILD) unit-tests
	$(CTEST) --test-dir $(BUILD) -L unit -j 2

# Tools are built first, so that their build neither counts towards a test's timeout nor runs twice.
it: build controlplane ## run all integration tests on a real kube-apiserver and etcd (IT_JOBS programs at a time; K8S=...)
	@tests/tools/tools.sh build helm helm4 helm-unittest kube-score
	tests/tools/databases.py valkey postgresql clients >/dev/null
	rm -rf $(BUILD)/audit $(BUILD)/violations
	$(call integration,-L integration)
	touch $(BUILD)/audit/complete
	tests/chart/rights_test.py $(BUILD)/audit

chart: check-deps check-go ## lint and render the Helm chart, and install it on a real kube-apiserver
	@cmake --preset dev >/dev/null
	$(NINJA) -C $(BUILD) stowage-scheduler stowage-operator kubectl-stowage
	tests/chart/render_test.py
	tests/chart/values_test.py
	tests/chart/checkers_test.py
	tests/chart/definition_test.py
	tests/chart/dry_run_test.py
	tests/chart/install_test.py $(BUILD)
	tests/chart/flood_test.py $(BUILD)
	[[ -e $(BUILD)/audit/complete ]] || $(MAKE) --no-print-directory it
	tests/chart/rights_test.py $(BUILD)/audit

monitoring: check-deps check-go ## test metrics, rules and dashboards with a real Prometheus
	@cmake --preset dev >/dev/null
	$(NINJA) -C $(BUILD) stowage-scheduler stowage-operator
	tests/monitoring/live.py $(BUILD)

conformance: check-deps check-go ## compare decisions with kube-scheduler's own code on N=... generated cases (SEED=..., K8S=...)
	@cmake --preset dev >/dev/null
	$(NINJA) -C $(BUILD) stowage_scheduler_conformance_test
	STOWAGE_CONFORMANCE_CASES=$${N:-2000} STOWAGE_CONFORMANCE_SEED=$${SEED:-} STOWAGE_CONFORMANCE_FIRST=$${FIRST:-} \
	  STOWAGE_CONFORMANCE_TOTALS=$${TOTALS:-} STOWAGE_CONFORMANCE_STORE=1 \
	  $(BUILD)/tests/conformance/stowage_scheduler_conformance_test

# Runs the model test with a lower depth: a greater one repeats the same code (make full).
asan: check-deps ## run unit tests under AddressSanitizer and UndefinedBehaviorSanitizer
	@cmake --preset asan >/dev/null
	$(NINJA) -C build/asan unit-tests
	export STOWAGE_MODEL_DEPTH=$${STOWAGE_MODEL_DEPTH:--1}
	ASAN_OPTIONS=detect_stack_use_after_return=1 UBSAN_OPTIONS=print_stacktrace=1 $(CTEST) --test-dir build/asan -L unit -j 2

tsan: check-deps ## run unit tests of threaded code under ThreadSanitizer
	@cmake --preset tsan >/dev/null
	$(NINJA) -C build/tsan threaded-tests
	TSAN_OPTIONS="$(TSAN)" $(CTEST) --test-dir build/tsan -L threaded -j 2

# The tests kill schedulers, so exit codes say nothing. Each process with a report leaves a file.
rebalance-tsan: check-deps controlplane ## run the integration tests of rebalancing with the scheduler under ThreadSanitizer
	@tests/tools/tools.sh build helm helm4
	cmake --preset dev >/dev/null
	$(NINJA) -C $(BUILD) stowage-operator kubectl-stowage
	cmake --preset tsan >/dev/null
	$(NINJA) -C build/tsan stowage-scheduler
	reports=$(CURDIR)/build/tsan/reports status=0
	rm -rf "$$reports"; mkdir "$$reports"
	export STOWAGE_SCHEDULER_BUILD=build/tsan TSAN_OPTIONS="$(TSAN) log_path=$$reports/scheduler"
	for test in rebalancing trouble start_first; do tests/integration/rebalancing/$${test}_test.py $(BUILD) || status=1; done
	if [[ -n $$(ls "$$reports") ]]; then cat "$$reports"/*; echo "ThreadSanitizer has left reports in $$reports"; exit 1; fi
	exit $$status

fuzz: check-lint-deps ## run every fuzz target for FUZZ_SECONDS (default 20) each
	@cmake --preset fuzz >/dev/null
	$(NINJA) -C build/fuzz fuzz-targets
	scripts/fuzz.sh build/fuzz $${FUZZ_SECONDS:-20}

tidy: check-lint-deps ## run clang-tidy on all sources of the programs
	@scripts/lint/all.sh tidy

full: check-lint-deps check-go ## run everything, for hours; PARTS="..." selects parts (scripts/full.sh --help)
	@scripts/full.sh $(PARTS)

##@ Tests of the tests

conformance-mutations: check-deps check-go ## check that conformance finds planted bugs
	@tests/conformance/mutations.py

operator-mutations: check-deps ## check that the operator's tests find planted bugs
	@tests/unit/statefulgroup/mutations.py

rebalancer-mutations: check-deps ## check that the rebalancer's random stories find planted bugs
	@tests/unit/rebalancing/mutations.py

plan-mutations: check-deps ## check that the judge of plans finds planted bugs
	@tests/plans/mutations.py

##@ Install and release

install-plugin: PACKAGES := $(BUILD_PACKAGES)
install-plugin: check-deps ## build and install only kubectl stowage, with its man pages and completion, into PREFIX
	@$(CONFIGURE_RELEASE)
	$(NINJA) -C build/release kubectl-stowage-manuals
	cmake --install build/release --prefix "$(PREFIX)" --strip --component plugin
	if [[ -z $${DESTDIR:-} && :$$PATH: != *":$(PREFIX)/bin:"* ]]; then echo 'kubectl finds the plugin after: export PATH="$(PREFIX)/bin:$$PATH"'; fi

install: release ## build and install programs, man pages, completion, CRD and client library into PREFIX (default /usr/local)
	@cmake --install build/release --prefix "$(PREFIX)" --strip

release: PACKAGES := $(BUILD_PACKAGES)
release: check-deps ## build the optimised programs of a release into build/release
	@$(CONFIGURE_RELEASE)
	$(NINJA) -C build/release installable stowage_launcher stowage_multicall
	if grep -q STOWAGE_FAILPOINTS build/release/cmd/{operator/stowage-operator,etcd-agent/stowage-etcd-agent}; then echo "the release has failpoints in it"; exit 1; fi
	source scripts/image/programs.sh; check_hardening build/release/cmd/*/stowage-* build/release/cmd/*/kubectl-stowage

image: ## build the container image into build/image (docker, podman or buildah; docs/image.md)
	@scripts/image/build.sh builder >/dev/null 2>&1 || $(MAKE) --no-print-directory check-deps PACKAGES="$(IMAGE_PACKAGES)"
	scripts/image/build.sh

manifests: ## write the chart as .tgz and as plain manifests into build/package; REGISTRY=... and IMAGE_TAG=... name the image
	@command -v "$${HELM:-helm}" >/dev/null || $(MAKE) --no-print-directory check-deps PACKAGES="$(HELM_PACKAGES)"
	scripts/package/manifests.sh build/package

package: ## build .deb files, plugin tarballs, krew manifest, chart and manifests into build/package (docs/packages.md)
	@[[ "$(TARGETS)" == host ]] || scripts/image/build.sh builder >/dev/null 2>&1 || $(MAKE) --no-print-directory check-deps PACKAGES="$(IMAGE_PACKAGES)"
	command -v "$${HELM:-helm}" >/dev/null || $(MAKE) --no-print-directory check-deps PACKAGES="$(HELM_PACKAGES)"
	scripts/package/build.sh $(TARGETS)

publish: ## build the tagged release, push its image and chart to REGISTRY, and write build/publish (docs/releasing.md)
	@scripts/image/build.sh builder >/dev/null 2>&1 || $(MAKE) --no-print-directory check-deps PACKAGES="$(IMAGE_PACKAGES)"
	$(MAKE) --no-print-directory check-deps PACKAGES="$(PUBLISH_PACKAGES)"
	scripts/package/publish.sh

github-release: ## in GitHub Actions: make publish, and a release with its files
	@scripts/image/build.sh builder >/dev/null 2>&1 || $(MAKE) --no-print-directory check-deps PACKAGES="$(IMAGE_PACKAGES)"
	$(MAKE) --no-print-directory check-deps PACKAGES="$(PUBLISH_PACKAGES) gh"
	scripts/package/github_release.sh

site: ## build the manual as a site with search, into build/site
	@$(MAKE) --no-print-directory check-deps PACKAGES="python3-venv $$(command -v npm >/dev/null || echo npm)"
	scripts/site/build.sh

##@ Tests of a release

site-test: site ## test the site in Chromium
	@$(MAKE) --no-print-directory check-deps PACKAGES=chromium
	tests/site/site_test.py

publish-test: check-go ## publish the last commit to a local registry, and install it from there on a real node (root)
	@tests/e2e/e2e.sh check
	$(MAKE) --no-print-directory check-deps PACKAGES="$(PUBLISH_TEST_PACKAGES)"
	tests/package/publish_test.py

install-test: PACKAGES += $(SHELL_PACKAGES)
install-test: check-deps check-go ## test what cmake --install puts in place, and build the client example outside the checkout
	@cmake --preset dev >/dev/null
	$(NINJA) -C $(BUILD) installable
	$(CONTROLPLANE) build
	tests/package/installed_test.py $(BUILD)
	tests/package/client_test.py $(BUILD)

image-test: image check-go ## build the container image and test its programs, read-only and without permissions (root)
	@$(CONTROLPLANE) build
	source scripts/lib/common.sh
	if [[ $${ARCH:-$$(own_architecture)} == "$$(own_architecture)" ]]; then tests/image/image_test.py; exit; fi
	$(MAKE) --no-print-directory check-deps PACKAGES="$(PACKAGE_TEST_PACKAGES)"
	tests/package/arm64_image_test.py

package-test: package check-go ## build the packages, and install and use them in clean roots (root)
	@$(MAKE) --no-print-directory check-deps PACKAGES="$(PACKAGE_TEST_PACKAGES)"
	tests/package/package_test.py

e2e: check-go ## test image and chart on a real node: kubelet, containerd and runc on this machine (root)
	@tests/e2e/e2e.sh check
	$(MAKE) --no-print-directory image
	tests/e2e/e2e.sh test

##@ Benchmarks

bench: check-deps ## build and run the benchmarks (release build)
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release
	scripts/bench.sh build/release

bench-packing: check-deps ## compare placement policies on the traces in DATA=folder and on generated workloads: OUT=file.json SEEDS
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release packing_quality
	build/release/bench/packing_quality $(if $(DATA),--data $(DATA)) --seeds $(or $(SEEDS),10) --out $(or $(OUT),build/packing.json)
	$(if $(DATA),bench/packing_quality/plot.py $(or $(OUT),build/packing.json) $(basename $(or $(OUT),build/packing.json)).svg)

bench-packing-live: check-deps check-go ## run a trace on the real scheduler and compare with the replay: DATA PERCENT SEED MODES
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release stowage-scheduler packing_live_workload
	$(CONTROLPLANE) build
	bench/packing_live/run.py

bench-device-packing: check-deps ## compare policies on GPU shares and MIG partitions through resource claims: DATA SEEDS
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release device_packing
	build/release/bench/device_packing $(if $(DATA),--data $(DATA),--workloads mig) --seeds $(or $(SEEDS),3)

bench-device-packing-live: check-deps check-go ## compare Stowage with kube-scheduler on GPU shares, on a real kube-apiserver: DATA TRACE PERCENT SEED SIDES
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release stowage-scheduler device_packing
	$(CONTROLPLANE) build etcd kube-apiserver kubectl kube-scheduler
	bench/cluster/device_packing.py

bench-cluster: check-deps check-go ## compare Stowage with kube-scheduler, or with an earlier build, on a real kube-apiserver: NODES PODS WORKLOADS REPEAT RATE BEFORE
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release stowage-scheduler
	$(CONTROLPLANE) build etcd kube-apiserver kubectl kube-scheduler
	source scripts/lib/common.sh; require_go
	(cd tests/controlplane && go test ./load && go build -o $(CURDIR)/build/release/bench-load ./load)
	bench/cluster/run.py

bench-waiting: check-deps check-go ## measure how soon a new pod is bound while 10,000 other pods wait: NODES WAITING KINDS ROUNDS
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release stowage-scheduler
	$(CONTROLPLANE) build
	bench/cluster/waiting.py

bench-gangs: check-deps check-go ## compare Stowage with kube-scheduler on a gang of 512 pods: NODES MEMBERS SIDES REPEAT
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release stowage-scheduler
	$(CONTROLPLANE) build etcd kube-apiserver kubectl kube-scheduler
	bench/cluster/gangs.py

bench-devices: check-deps check-go ## compare Stowage with kube-scheduler on pods with resource claims: NODES PODS SIDES REPEAT
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release stowage-scheduler
	$(CONTROLPLANE) build etcd kube-apiserver kubectl kube-scheduler
	bench/cluster/devices.py

bench-operator: check-deps check-go ## measure how soon a lost member returns while another namespace changes 1,000 groups: GROUPS
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release stowage-operator
	$(CONTROLPLANE) build
	bench/operator/turns.py --groups $(or $(GROUPS),1000)

bench-simulate: check-deps ## measure kubectl stowage simulate and explain on a generated cluster: NODES PODS REPEAT ONLY
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release kubectl-stowage
	bench/simulate/run.py

bench-plans: check-deps ## compare the savings of simulate --consolidate and --compare: DATA=folder SEEDS ONLY
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release kubectl-stowage
	bench/simulate/plans.py

bench-single-replicas: check-deps ## measure what single replicas cost a plan, with and without startFirst: SEEDS
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release kubectl-stowage
	bench/simulate/single_replicas.py

bench-rebalancing: check-deps ## replay the DLRM trace from a spread start with the rebalancer: DATA=folder MODE INTERVAL
	@cmake --preset release >/dev/null
	$(NINJA) -C build/release rebalancing_quality
	for role in CN HN; do build/release/bench/rebalancing_quality "$(DATA)/dlrm2025" $$role $(or $(MODE),Enabled) $(or $(INTERVAL),24h); done

##@ Setup and maintenance

deps: PACKAGES += $(LINT_PACKAGES)
deps: ## install the Debian packages for building, testing and linting (root or sudo)
	@command -v apt-get >/dev/null || { echo "This is not Debian. Install the equivalents of: $(PACKAGES)"; exit 1; }
	missing=$$(scripts/missing_packages.sh $(PACKAGES))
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

check-lint-deps: check-deps
	@$(MAKE) --no-print-directory check-deps PACKAGES="$(LINT_PACKAGES)"

check-go:
	@source scripts/lib/common.sh; require_go

controlplane: check-go ## build etcd, kube-apiserver and other control plane programs into ~/.cache/stowage (once)
	@$(CONTROLPLANE) build all

docs: check-deps ## write the generated tables of metrics and alerts, the dashboards, the chart's values and CRD, and the version
	@cmake --preset dev >/dev/null
	$(NINJA) -C $(BUILD) stowage_docs_test
	STOWAGE_WRITE_DOCS=1 $(BUILD)/tests/unit/docs/stowage_docs_test --gtest_filter='*IsWhatTheProgramsRegister'
	scripts/dashboards.py
	scripts/chart_values.py
	scripts/alerts_table.py
	scripts/version.py

clean: ## remove build/, but not the caches in ~/.cache
	@rm -rf build

help: ## list the targets
	@echo "Stowage $$(cat VERSION)"
	awk '/^##@/ { print "\n" substr($$0, 5) } /^[a-z0-9-]+:.*## / { sub(/:.*## /, " "); name = $$1; $$1 = ""; printf "  %-22s%s\n", name, $$0 }' Makefile
