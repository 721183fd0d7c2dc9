#!/usr/bin/env bash
# Runs all checks, including those that CI has no time for, and times each part. It takes many hours on two cores. See --help.
# shellcheck disable=SC2317  # Most functions are called through step.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit
# shellcheck source=scripts/lib/common.sh
source scripts/lib/common.sh
# shellcheck source=scripts/lib/steps.sh
source scripts/lib/steps.sh
# shellcheck source=tests/controlplane/versions.sh
source tests/controlplane/versions.sh
readonly BUILD=${BUILD:-build/dev}
readonly OLDEST=${OLDEST:-$(oldest_k8s)}
# Stowage makes the same decisions as the kube-scheduler of these versions.
read -ra versions <<<"${VERSIONS:-1.35.12 1.36.3 1.37.3 1.38.0-rc.0}"
# The tests of device selectors and of PodGroups need at least Kubernetes 1.37.
recent_versions=("$(default_k8s)" "$(newest_k8s)")
readonly SYSTEMS='etcd valkey postgresql zookeeper'
readonly PARTS=(unit it lint asan tsan tidy gcc release fuzz bench conformance cel allocator chart flood prometheus3 model lives groups etcd recipes faults restores steering soak shared nodes warm placement plans rebalance rebalance-tsan webhook life gangs claims kueue snapshot report demo install image podman trivy e2e twice package arm64 publish site scenarios older bugs-scheduler bugs-operator bugs-rebalancer bugs-plans)

usage() {
  cat <<HELP
usage: full.sh [PART...]        make full PARTS="PART..."
       full.sh --list           print the names of the parts

Without a part, all of them: ${PARTS[*]}
Each part builds what it needs, and fails if one of its tests is skipped.
A part that fails does not stop the others. The last lines say what ran, how long it took and what failed.

  tidy     clang-tidy on all sources     release   the optimised programs, whose warnings are errors
  gcc      the development build and the unit tests with gcc
  conformance  300,000 generated cases beside kube-scheduler's own code, of each version: ${versions[*]}
  cel          100,000 generated device selectors beside the CEL package of Kubernetes ${recent_versions[*]}
  allocator    100,000 generated pods with resource claims beside the allocator of each version
  scenarios    the scenarios beside kube-scheduler of each of these versions, and preemption for resizes from 1.38 on
  model    every interleaving of passes, writes, deaths and pods' lives, two steps deeper than in make test; any two faults during hooks
  lives    fifty times as many random lives of groups as in make test
  groups   500 groups in one cluster          etcd   etcd itself, 3 shards of 3 members, while clients write
  recipes  etcd, Valkey, PostgreSQL and ZooKeeper: 20 restarts, 5 rounds of drains and scaling, beside StatefulSets;
           stock clients in 20 switchovers
  faults   the same four in 45 unplanned faults, by a random seed, and in ten network partitions;
           a lost node and a lost volume beside StatefulSets
  restores  the same four: backups, restores and clones; the upgrade from the last release; switchovers; reverted edits;
           the blocks of the examples' pages
  steering  steered StatefulSets with Helm 3 and 4, on the real controller; examples/charts with NATS, Valkey and Kafka
  flood    what happens to leases without the chart's FlowSchemas
  prometheus3  every expression of dashboards and alerts, answered by a Prometheus 3
  soak     two schedulers beside each other for two minutes
  shared   301 freed slots, 30 new nodes and 43 preemptions beside kube-scheduler, each with a control;
           the guide to jobs beside the real Karpenter, with placeholders and a drift
  nodes    a bad node that moves around for ten minutes (STOWAGE_BAD_NODE_SECONDS), by a random seed
  warm     200 Deployments, restarted while a tenth of the nodes is replaced
  placement  5,000 random stories, each with Packing and with the default scores of kube-scheduler
  plans    a judge checks the promises of plans on 2,000 random clusters, and recommended node sizes on 300
  rebalance  20,000 random stories; 50 killed leaders, and 90 seconds without the API server; pool upgrades;
             100 spread nodes are emptied: beside the real descheduler, and with the real Karpenter
  rebalance-tsan  the integration tests of rebalancing, with the scheduler under ThreadSanitizer
  webhook  drains that wait for the deadlines of the eviction webhook, bursts of evictions, drains while the webhook fails, and 20,000 twin stories
  life     an installation with everything on is cut off, misconfigured, rolled back and uninstalled
  gangs    20,000 random stories each of starts and of whole lives of gangs; the corner cases beside kube-scheduler ${recent_versions[*]}
  claims   10,000 random stories of two schedulers on the same devices; 300 freed GPUs beside kube-scheduler
  kueue    the real Kueue admits gangs, with the queues of docs/guides/kueue.md
  snapshot  a simulation of the scheduler's snapshot foretells the nodes of 10,000 pods
  report   the pages of simulate --html in Chromium, as wide as a phone and as a desk
  podman   scripts/simulate.sh builds and runs the plugin with the real Podman
  trivy    Trivy finds the packages in an image and in its SBOM (needs micromamba)
  twice    the image built again from nothing: the same bytes
  install  what cmake --install puts in place, and the client example by find_package and by FetchContent
  package  all packages, installed and used in clean roots of Debian 12 and 13 and in an empty chroot
  arm64    the image, cross-built and run under QEMU
  publish  a release to a local registry, and its installation from there       site   the manual's site in Chromium
  older    the integration tests on the oldest Kubernetes that is supported, $OLDEST
  bugs-scheduler, bugs-operator, bugs-rebalancer, bugs-plans
           the tests must catch each bug that is planted in a copy of the code
HELP
}

# Each story runs in its own process, two at a time.
deep_model() {
  local program=$BUILD/tests/unit/statefulgroup/stowage_statefulgroup_test stories
  stories=$("$program" --gtest_list_tests --gtest_filter='ReconcilerModel.*:HookModel.*' | sed -n 's/^  //p')
  [[ -n $stories ]] || die "$program has no test in ReconcilerModel"
  STOWAGE_MODEL_DEPTH=2 STOWAGE_HOOK_FAULTS=2 xargs -P 2 -I '{}' "$program" --gtest_filter='*Model.{}' <<<"$stories"
}

# rapidcheck shrinks a failing life, and prints how to reproduce it.
many_lives() {
  RC_PARAMS=max_success=5000 STOWAGE_GROUPS=3000 "$BUILD/tests/unit/statefulgroup/stowage_statefulgroup_test" \
    --gtest_filter='ReconcilerLives*:ManyGroups.*'
}

# Debian's Prometheus is 2.42; many people have a newer one, which is stricter about what it scrapes.
newer_prometheus() {
  tests/tools/tools.sh build prometheus3 || return
  PATH=$(dirname "$(tests/tools/tools.sh path prometheus3)"):$PATH tests/monitoring/live.py "$BUILD"
}

# A seed has only 24 configurations of the scheduler. The last run prints the sums of all.
conformance_with() {
  local seed tests='*'
  for seed in {1..30}; do
    GTEST_FILTER=$tests make conformance N=10000 SEED="$seed" K8S="$1" TOTALS="$results/conformance-totals" || return
    tests=SchedulerConformance.GeneratedCases  # the others do not depend on the seed
  done
}

scenarios_on() {
  K8S=$1 tests/controlplane/controlplane.sh build all && K8S=$1 "$BUILD/tests/integration/scenarios/stowage_scenarios_it"
}

# queued_step NAME COMMAND...: starts the step in the background as soon as fewer than three steps are running.
# A group in a fault uses most of a core. With more of them on two cores, the probes time out and recovery stalls.
queued_step() {
  while (($(jobs -pr | wc -l) >= 3)); do wait -n; done
  step "$@" &
}

faults() {
  local test=tests/integration/recipes/faults_test.py seed=${STOWAGE_RECIPES_SEED:-$RANDOM} system
  # The slowest systems start first.
  for system in postgresql zookeeper valkey etcd; do
    queued_step "faults-$system" env STOWAGE_RECIPES="$system" STOWAGE_FAULTS=45 STOWAGE_RECIPES_SEED="$seed" "$test" "$BUILD"
  done
  for system in $SYSTEMS; do
    queued_step "faults-partitions-$system" env STOWAGE_RECIPES="$system" "$test" "$BUILD" Partitions
  done
  queued_step faults-valkey-alone "$test" "$BUILD" ValkeyAlone
  queued_step faults-zookeeper-alone "$test" "$BUILD" ZookeeperAlone
  queued_step faults-former "$test" "$BUILD" FormerValkey
  wait
  # A step in the background cannot set the status.
  if grep -q FAILED "$results/times"; then status=1; fi
  step faults-statefulsets "$test" "$BUILD" BesideStatefulSets
}

restores() {
  local test pair
  # Each system runs an original and a clone.
  for pair in 'etcd zookeeper' 'valkey postgresql'; do
    step "restores $pair" env STOWAGE_RECIPES="$pair" tests/integration/recipes/restore_test.py "$BUILD"
  done
  for test in update switchover cut_off; do
    step "restores-$test" env STOWAGE_RECIPES="$SYSTEMS" "tests/integration/recipes/${test}_test.py" "$BUILD"
  done
  for test in etcd valkey postgresql zookeeper; do
    step "restores-$test" env STOWAGE_RECIPES="$test" "tests/integration/recipes/${test}_test.py" "$BUILD"
  done
  for test in pages upgrade_steps released_scripts; do
    step "restores-$test" "tests/integration/recipes/${test}_test.py" "$BUILD"
  done
  step restores-upgrade tests/integration/operator/upgrade_test.py "$BUILD"
  step restores-long-hooks tests/integration/recipes/long_hooks_test.py "$BUILD"
  step restores-valkey-reverts tests/integration/recipes/valkey_reverts_test.py "$BUILD"
  step restores-backup-guide tests/integration/recipes/backup_guide_test.py "$BUILD"
  step restores-postgresql-dumps tests/integration/recipes/postgresql_dump_test.py
}

# The image's tests use Trivy only if it is on the PATH.
with_trivy() {
  micromamba create --yes --quiet --root-prefix "$(stowage_cache)/trivy" --prefix "$results/trivy" \
    --override-channels --channel conda-forge trivy=0.70.0 && PATH=$PATH:$results/trivy/bin "$@"
}

build() {
  make --no-print-directory check-dev-deps && cmake --preset dev >/dev/null && ninja -j "${JOBS:-$(nproc)}" -C "$BUILD" "$@"
}

build_with_cluster() {
  build stowage-scheduler stowage-operator stowage-agent stowage-etcd-agent kubectl-stowage "$@" &&
    make --no-print-directory controlplane && tests/tools/tools.sh build helm helm4
}

install_packages() { make --no-print-directory check-deps PACKAGES="$*"; }

# Installs and builds what a part runs, so that it works in a fresh clone and never tests stale programs.
prepare() {
  case $1 in
    # These parts build what they need by themselves.
    unit | it | lint | asan | tsan | rebalance-tsan | tidy | gcc | release | fuzz | bench | conformance | chart | older) ;;
    demo | install | image | trivy | e2e | package | arm64 | publish | site | bugs-*) ;;
    twice) make image ;;
    cel | allocator) build "stowage_$1_oracle_test" ;;
    model | lives) build stowage_statefulgroup_test ;;
    placement) build stowage_scenarios_test ;;
    report) install_packages chromium && build kubectl-stowage ;;
    podman) install_packages podman runc debootstrap && build kubectl-stowage && make --no-print-directory controlplane ;;
    scenarios) build_with_cluster stowage_scenarios_it ;;
    groups) build_with_cluster stowage_operator_it ;;
    etcd) build_with_cluster stowage_etcd_group_it ;;
    soak) build_with_cluster stowage_two_schedulers_it ;;
    gangs | claims) build_with_cluster scheduling_test ;;
    webhook) build_with_cluster stowage_drains_test ;;
    rebalance) install_packages iproute2 && build_with_cluster stowage_rebalancing_test ;;
    steering) install_packages iproute2 nftables kcat busybox && build_with_cluster ;;
    recipes | faults | restores) install_packages zookeeper iproute2 nftables && build_with_cluster ;;
    *) build_with_cluster ;;
  esac
}

part() {
  local it=$BUILD/tests/integration
  step "$1-prepare" prepare "$1" || return
  case $1 in
    asan) step "$1" env STOWAGE_MODEL_DEPTH=0 make asan ;;
    unit | it | lint | tsan | rebalance-tsan | tidy | release | fuzz | bench | chart) step "$1" make "$1" ;;
    conformance) for version in "${versions[@]}"; do step "$1-$version" conformance_with "$version"; done ;;
    scenarios)
      for version in "${versions[@]}"; do
        step "$1-$version" scenarios_on "$version"
        (($(cut -d. -f2 <<<"$version") < 38)) || step "$1-resizes-$version" env K8S="$version" tests/integration/two_schedulers/resize_test.py "$BUILD"
      done ;;
    flood) step "$1" tests/chart/flood_test.py "$BUILD" --without ;;
    cel) for version in "${recent_versions[@]}"; do step "$1-$version" env K8S="$version" STOWAGE_CEL_CASES=100000 "$BUILD/tests/conformance/cel/stowage_cel_oracle_test"; done ;;
    allocator) for version in "${versions[@]}"; do step "$1-$version" env K8S="$version" STOWAGE_ALLOCATOR_CASES=100000 "$BUILD/tests/conformance/stowage_allocator_oracle_test"; done ;;
    prometheus3) step "$1" newer_prometheus ;;
    model) step "$1" deep_model ;;
    lives) step "$1" many_lives ;;
    groups) step "$1" env STOWAGE_GROUPS=500 "$it/operator/stowage_operator_it" --gtest_filter='ManyGroups*' ;;
    etcd) step "$1" env STOWAGE_ETCD_SHARDS=3 "$it/etcd_group/stowage_etcd_group_it" ;;
    recipes)
      # One after another: together they keep two cores busy, and the pauses would measure that.
      for system in $SYSTEMS; do
        step "$1-$system" env STOWAGE_RECIPES="$system" STOWAGE_RECIPES_RESTARTS=20 STOWAGE_RECIPES_DRAINS=5 \
          STOWAGE_RECIPES_SEED="$RANDOM" tests/integration/recipes/recipes_test.py "$BUILD"
      done
      step "$1-spreading" tests/integration/operator/spreading_test.py "$BUILD"
      step "$1-karpenter" tests/integration/operator/karpenter_test.py "$BUILD"
      step "$1-removed-shard" tests/integration/recipes/removed_shard_test.py "$BUILD"
      step "$1-stock-clients" env STOWAGE_SWITCHOVERS=20 tests/integration/recipes/stock_clients_test.py "$BUILD"
      step "$1-migration" tests/integration/recipes/migration_test.py "$BUILD"
      step "$1-valkey-cluster" tests/integration/recipes/valkey_cluster_test.py "$BUILD" ;;
    faults) faults ;;
    restores) restores ;;
    steering) step "$1" tests/integration/steering/pitfalls_test.py "$BUILD"
      step "$1-systems" tests/integration/steering/systems_test.py "$BUILD" ;;
    soak) step "$1" env STOWAGE_SOAK_SECONDS=120 "$it/two_schedulers/stowage_two_schedulers_it" --gtest_filter='TwoSchedulers*' ;;
    shared) step "$1" env STOWAGE_SLOTS=43 STOWAGE_NEW_NODES=30 STOWAGE_YIELD_PERIOD=2s tests/integration/two_schedulers/shared_nodes_test.py "$BUILD"
      step "$1-jobs" tests/integration/two_schedulers/job_pool_test.py "$BUILD" ;;
    nodes) step "$1" env STOWAGE_BAD_NODE_SECONDS="${STOWAGE_BAD_NODE_SECONDS:-600}" STOWAGE_BAD_NODE_SEED="${STOWAGE_BAD_NODE_SEED:-$RANDOM}" \
      tests/integration/bad_nodes/bad_nodes_test.py "$BUILD" ;;
    warm) step "$1" env STOWAGE_WARM_DEPLOYMENTS=200 tests/integration/warm_nodes/warm_nodes_test.py "$BUILD" ;;
    placement) step "$1" env STOWAGE_STORIES=5000 "$BUILD/tests/unit/scenarios/stowage_scenarios_test" --gtest_filter='PlacementTwins*' ;;
    plans) step "$1" env CLUSTERS=2000 tests/plans/plans_test.py "$BUILD"
      step "$1-sizes" env CLUSTERS=300 tests/plans/sizing_test.py "$BUILD"
      step "$1-sizes-bound" env POOLS=10 tests/integration/simulate/right_size_test.py "$BUILD"
      step "$1-advice" env CLUSTERS=300 tests/plans/advice_test.py "$BUILD"
      step "$1-risks" env CLUSTERS=300 tests/plans/risks_test.py "$BUILD" RandomClusters
      step "$1-outages" env CLUSTERS=300 tests/plans/outages_test.py "$BUILD" RandomClusters
      step "$1-majorities" env CLUSTERS=300 tests/plans/majorities_test.py "$BUILD" RandomClusters
      step "$1-waits" tests/integration/rebalancing/drain_commands_test.py "$BUILD"
      step "$1-answers" env CLUSTERS=500 tests/plans/answers_test.py "$BUILD" ;;
    rebalance)
      step "$1-stories" env STOWAGE_STORIES=20000 STOWAGE_CLUSTERS=2000 "$BUILD/tests/unit/rebalancing/stowage_rebalancing_test"
      step "$1-trouble" env STOWAGE_LEADER_KILLS=50 STOWAGE_OUTAGE_SECONDS=90 tests/integration/rebalancing/trouble_test.py "$BUILD" -k leaders_die -k outage
      step "$1-upgrades" tests/integration/rebalancing/pool_upgrade_test.py "$BUILD"
      step "$1-sample" tests/integration/rebalancing/sample_test.py "$BUILD"
      step "$1" tests/integration/rebalancing/comparison_test.py "$BUILD" ;;
    webhook) step "$1-deadlines" tests/integration/rebalancing/webhook_deadlines_test.py "$BUILD"
      step "$1-report" tests/integration/rebalancing/drain_report_test.py "$BUILD"
      step "$1-bursts" tests/integration/rebalancing/webhook_bursts_test.py "$BUILD"
      step "$1-twins" env STOWAGE_STORIES=20000 "$BUILD/tests/unit/drains/stowage_drains_test"
      step "$1-failures" tests/integration/rebalancing/webhook_failures_test.py "$BUILD" ;;
    life) step "$1" tests/integration/life_cycle/life_cycle_test.py "$BUILD" ;;
    gangs) step "$1" env STOWAGE_STORIES=20000 "$BUILD/tests/unit/scheduling/scheduling_test" --gtest_filter='GangStories*:GangLives*'
      for version in "${recent_versions[@]}"; do
        step "$1-cases-$version" env K8S="$version" tests/integration/pod_group_cases/pod_group_cases_test.py "$BUILD"
      done ;;
    claims) step "$1" env STOWAGE_STORIES=10000 "$BUILD/tests/unit/scheduling/scheduling_test" --gtest_filter='DeviceStories*'
      step "$1-freed" env STOWAGE_FREED_GPUS=300 tests/integration/devices/devices_test.py "$BUILD" -k freed_gpu ;;
    kueue) step "$1" tests/integration/pod_groups/kueue_test.py "$BUILD" ;;
    snapshot) step "$1" env STOWAGE_SIMULATE_PODS=10000 tests/integration/simulate/simulate_test.py "$BUILD" Snapshots ;;
    report) step "$1" tests/report/report_test.py "$BUILD" ;;
    demo | e2e) step "$1" make "$1" ;;
    gcc | install | package | publish | site) step "$1" make "$1-test" ;;
    arm64) step "$1" make image-test ARCH=arm64 ;;
    image) step "$1" make image-test ;;
    podman) step "$1" tests/image/simulate_podman_test.py "$BUILD" ;;
    trivy) step "$1" with_trivy tests/image/sbom_test.py -k trivy_finds ;;
    # The oldest version does not serve PodGroups.
    older) step "$1" make it K8S="$OLDEST" EXCEPT=pod_group_cases_it ;;
    bugs-scheduler) step "$1" make conformance-mutations
      step "$1-jobs" make job-mutations ;;
    bugs-operator | bugs-rebalancer) step "$1" make "${1#bugs-}-mutations" ;;
    bugs-plans) step "$1" make plan-mutations ;;
    twice) step "$1" scripts/image/twice.sh ;;
    *) step "$1" die "the part $1 has no commands" ;;
  esac
}

for name in "$@"; do
  case $name in
    --list)
      printf '%s\n' "${PARTS[@]}"
      exit 0
      ;;
    -h | --help)
      usage
      exit 0
      ;;
  esac
  [[ " ${PARTS[*]} " == *" $name "* ]] || {
    echo "error: there is no part \"$name\"; there are: ${PARTS[*]}" >&2
    exit 2
  }
done

for name in "${@:-${PARTS[@]}}"; do part "$name"; done
echo
cat "$results/times"
exit "$status"
