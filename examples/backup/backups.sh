#!/usr/bin/env bash
# Runs the steps of docs/guides/backups.md with kubectl, and stops at the first error.
set -euo pipefail

usage() {
  cat <<'END'
usage: backups.sh STEP SYSTEM NAMESPACE GROUP [OPTION]... [ARGUMENT]...

SYSTEM is the group's recipe: etcd, valkey, postgresql or zookeeper. STEP is one of these:

  schedule         create the CronJob and the claim for the dumps, and retain the claim's volume
  print            print the manifest of that CronJob
  run              take a backup, and wait for it
  suspend, resume  suspend or resume the group's CronJobs
  unschedule       delete the CronJob, and keep the dumps
  delete-group     delete the group and its members' claims, and retain their volumes
  restore          fill the first claim of a new group from a dump
  download FOLDER  write the dumps to a new archive in FOLDER, and print its path
  upload ARCHIVE   add the dumps of ARCHIVE to the claim
  exec COMMAND...  run COMMAND in a temporary pod, in the folder with the dumps
  recover VOLUME   recreate a deleted claim on its retained volume

  --claim NAME     the claim with the dumps (default: that of the CronJob, or else GROUP-backups)
  --from GROUP     restore the dumps of this group
  --dump NAME      restore this dump instead of the newest one
END
}

examples=$(dirname "$0")/..

say() { echo "$*" >&2; }
die() { say "error: $*"; exit 1; }
kube() { kubectl "$1" --namespace "$namespace" "${@:2}"; }
# field OBJECT JSONPATH prints nothing if the object does not exist.
field() { kube get "$1" --ignore-not-found -o "jsonpath=$2"; }
require_name() { [[ $2 =~ ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$ ]] || die "$1 must be a Kubernetes name, but it is \"$2\""; }

# render FILE prints a manifest of the recipe with the names of this group.
render() {
  sed -E "
    s/(claimName|name): ($system|SYSTEM)-backups/\1: $claim/; t
    s/name: $system-backup([},]|$)/name: $cronjob\1/; t
    s/name: backup-files/name: $temporary/; t
    /^kind: Job/,/^spec:/s/name: $system-restore/name: $group-restore/; t
    s/name: $system-restore/name: $restore_scripts/; t
    s/(backup-of|restore-of|GROUP, value): $system}/\1: \"$group\"}/; t
    s/(value: |ame: data-)$system(-[0-9]+-)/\1$group\2/; t
    s/(secretKeyRef: \{name|secretName): ($system|etcd-tls)([,}])/\1: \"${secret:-\\2}\"\3/; t
    s/name: SOURCE_GROUP, .*/name: SOURCE_GROUP, value: \"$source\"}/; t
    ${dump:+s/name: DUMP, .*/name: DUMP, value: \"$dump\"\}/}
  " "$examples/$1"
}

# Finds the claim with the dumps of the source group. Up to 0.7.0 all groups of a recipe shared one claim, which names no
# group until its next dump. Only the CronJob tells whose dumps it has.
find_claim() {
  cronjobs=$(kube get cronjobs -l stowage.dev/backup-of -o 'jsonpath={range .items[*]}{.metadata.name}
    {.metadata.labels.stowage\.dev/backup-of} {..volumes[?(@.name=="backups")]..claimName};{end}' | tr '\n;' ' \n')
  claim=$(awk -v name="${source:0:45}-backup" -v group="$source" '$1 == name && $2 == group {print $3}' <<< "$cronjobs")
  claim=${chosen_claim:-${claim:-$source-backups}}
  # You may read any claim that you name, but two groups must not write to the same one.
  [[ -z $chosen_claim || $step == schedule || $step == print ]] || return 0
  local other
  other=$(awk -v claim="$claim" -v group="$source" '$3 == claim && $2 != group {print $1 " writes the dumps of the group " $2}' <<< "$cronjobs")
  [[ -z $other ]] || die "the CronJob $other to the claim $claim. Name another claim with --claim, or see \"Upgrade from 0.7.0\" in docs/guides/backups.md."
}

find_existing_claim() {
  local found others
  find_claim
  found=$(field "pvc/$claim" '{.metadata.name}')
  [[ -z $found ]] || return 0
  found=$(awk -v group="$source" '$2 == group {print $3; exit}' <<< "$cronjobs")
  [[ -n $found && -z $chosen_claim ]] || die "the namespace $namespace has no claim $claim with dumps of the group $source"
  others=$(kube get statefulgroups --field-selector "metadata.name!=$source,metadata.name!=$group" -o "jsonpath={..containers[?(@.name==\"$system\")].name}")
  [[ -z $others ]] ||
    die "the CronJob of $source writes to the claim $found, which may also have dumps of other groups. To use it, add --claim $found."
  claim=$found
}

# require_own KIND NAME LABEL refuses to go on if that object exists and is not this group's.
require_own() {
  local other
  other=$(kube get "$1" --field-selector "metadata.name=$2" -l "stowage.dev/$3!=$group" -o name)
  [[ -z $other ]] || die "$other already exists, and does not have the label stowage.dev/$3=$group"
}

# Existing claims are left alone, because they may have been expanded.
create_claims() {
  local manifest
  manifest=$(render "$system/backup/$1")
  kube get -f - <<< "$manifest" &> /dev/null || kube create -f - <<< "$manifest" >&2 || kube get -f - <<< "$manifest" > /dev/null
}

retain() {
  kubectl patch pv "$1" -p '{"spec": {"persistentVolumeReclaimPolicy": "Retain"}}' >&2 ||
    die "the volume $1 would be deleted with its claim. Ask an administrator to set its reclaim policy to Retain."
}

retain_dumps() {
  local volume
  kube wait "pvc/$claim" --for='jsonpath={.status.phase}=Bound' --timeout=10m > /dev/null
  volume=$(field "pvc/$claim" '{.spec.volumeName}')
  retain "$volume"
}

# Unlike kubectl wait, this also ends if the Job fails. A failed Job is kept for its log.
finish_job() {
  local conditions=
  until [[ $conditions =~ Complete|Failed ]]; do
    sleep 1
    conditions=$(kube get "job/$1" -o 'jsonpath={.status.conditions[?(@.status=="True")].type}')
  done
  kube logs "job/$1" --tail=20 --request-timeout=10s >&2 || true
  [[ $conditions == *Complete* ]] || die "the Job $1 has failed"
  kube delete "job/$1" --cascade=foreground
}

require_system() {
  local found
  found=$(kube get "statefulgroup/$group" "$@" -o 'jsonpath={.spec.template.spec.containers[0].name}')
  [[ $found == "$system" || ! $found =~ $systems ]] || die "the group $group runs $found, not $system"
}

# Sets $manifest. The CronJob gets the Secret that the group itself uses.
render_cronjob() {
  local place patch
  find_claim
  require_system
  case $system in
    etcd) place='volumes[?(@.name=="tls")].secret.secretName' ;;
    valkey) place='containers[0].env[?(@.name=="VALKEYCLI_AUTH")].valueFrom.secretKeyRef.name' ;;
    postgresql) place='containers[0].env[?(@.name=="PATRONI_SUPERUSER_PASSWORD")].valueFrom.secretKeyRef.name' ;;
    zookeeper) place='containers[0].env[?(@.name=="PASSWORD")].valueFrom.secretKeyRef.name' ;;
  esac
  secret=$(field "statefulgroup/$group" "{.spec.template.spec.$place}")
  manifest=$(render "$system/backup/schedule.yaml")
  if [[ $system == etcd && -n $secret ]]; then
    patch=$(render etcd-tls/backup/tls-patch.yaml)
    manifest=$(kube patch --local -f - --type=json -o yaml -p "$patch" <<< "$manifest")
  fi
}

schedule() {
  render_cronjob
  require_own cronjobs "$cronjob" backup-of
  [[ $group == "$system" || $system == etcd ]] || require_own configmaps "$cronjob" backup-of
  create_claims dumps-claim.yaml
  kube apply -f - <<< "$manifest"
  if ! kube wait "pvc/$claim" --for='jsonpath={.status.phase}=Bound' --timeout=5s &> /dev/null; then
    # Many storage classes create a volume only for a pod. This one runs where the backups will, but does nothing.
    trap 'kube delete "job/$temporary" --ignore-not-found >&2' EXIT
    kube create job "$temporary" --from="cronjob/$cronjob" --dry-run=client -o yaml |
      kube patch --local -f - --type=json -o yaml -p '[{"op": "add", "path": "/spec/template/spec/containers/0/command", "value": ["true"]}]' |
      kube create -f -
  fi
  retain_dumps
}

# A group has several CronJobs if it has several shards, or still the CronJob of 0.7.0.
find_cronjobs() {
  cronjobs=$(kube get cronjobs -l "stowage.dev/backup-of=$group" -o 'jsonpath={.items[*].metadata.name}')
  [[ -n $cronjobs ]] || die "the namespace $namespace has no CronJob with the label stowage.dev/backup-of=$group"
}

run_cronjobs() {
  local name
  find_cronjobs
  for name in $cronjobs; do
    kube create job "$name-$suffix" --from="cronjob/$name"
    finish_job "$name-$suffix"
  done
}

set_suspend() {
  local name
  find_cronjobs
  for name in $cronjobs; do kube patch "cronjob/$name" -p "{\"spec\": {\"suspend\": $1}}"; done
}

delete_group() {
  local volumes volume
  require_system --ignore-not-found
  find_existing_claim
  volumes=$(kube get pvc -l "stowage.dev/group=$group" -o 'jsonpath={.items[*].spec.volumeName}')
  for volume in $volumes; do retain "$volume"; done
  kube delete "statefulgroup/$group" --ignore-not-found
  # The pod of a failed restore would keep its claim from being deleted.
  kube delete jobs -l "stowage.dev/restore-of=$group" --cascade=foreground
  kube delete pvc -l "stowage.dev/group=$group"
  say "These volumes still have the members' data: ${volumes:-none}"
}

restore() {
  local state mounted
  find_existing_claim
  require_own jobs "$group-restore" restore-of
  [[ $system != postgresql ]] || require_own configmaps "$restore_scripts" restore-of
  state=$(field "job/$group-restore" '{.kind} {.status.conditions[?(@.status=="True")].type}')
  [[ -z $state || $state =~ Complete|Failed ]] || die "the Job $group-restore is still running. Wait for it, or delete it."
  kube delete "job/$group-restore" --ignore-not-found --cascade=foreground
  create_claims seed-claim.yaml
  say "Restoring ${dump:-the newest dump} of the claim $claim."
  render "$system/backup/restore-job.yaml" | kube apply -f -
  finish_job "$group-restore"
  [[ $system != etcd ]] || return 0
  mounted=$(kube get jobs -o 'jsonpath={..configMap.name}')
  [[ " $mounted " == *" $restore_scripts "* ]] || kube delete "configmap/$restore_scripts" --ignore-not-found
}

start_pod() {
  trap 'kube delete "pod/$temporary" --ignore-not-found >&2' EXIT
  render backup/files.yaml | kube create -f - >&2
  kube wait "pod/$temporary" --for=condition=Ready --timeout=5m >&2
}

# in_pod FUNCTION runs a function of archive.sh.
in_pod() { kube exec "$temporary" -c files -i -- sh -ec "$(< "$examples/backup/archive.sh"); $1 $group"; }

download() {
  local archive
  [[ -n ${1:-} ]] || die "name the folder for the archive"
  find_existing_claim
  umask 077
  set -o noclobber
  mkdir -p "$1"
  start_pod
  archive=$1/$namespace.$group.$(date -u +%Y%m%dT%H%M%SZ).tar
  in_pod pack < /dev/null > "$archive.partial" || { rm -f "$archive.partial" && exit 1; }
  tar -tf "$archive.partial" >&2
  ln "$archive.partial" "$archive" 2> /dev/null || cat "$archive.partial" > "$archive"
  rm "$archive.partial"
  echo "$archive"
}

upload() {
  [[ -f ${1:-} ]] || die "the archive \"${1:-}\" does not exist"
  # The pod's tar may accept an archive that ends early.
  tar -tf "$1" >&2
  find_claim
  create_claims dumps-claim.yaml
  start_pod
  in_pod unpack < "$1"
  retain_dumps
}

recover() {
  local found
  require_name "the volume" "${1:-}"
  find_claim
  found=$(kubectl get pv "$1" -o 'jsonpath={.status.phase} {.spec.claimRef.name}')
  [[ $found =~ ^(Released|Available)\ "$claim"$ ]] || die "$1 is not a released volume of the claim $claim. Its status and claim are: $found"
  found=$(field "pvc/$claim" '{.metadata.name}')
  [[ -z $found ]] || die "the claim $claim exists again. Delete it if you do not need its dumps, or recover the volume in another namespace."
  found=$(kubectl get pv "$1" -o 'jsonpath={.spec.storageClassName}","accessModes":{.spec.accessModes},"resources":{"{"}"requests":{.spec.capacity}')
  kubectl patch pv "$1" -p "{\"spec\": {\"claimRef\": {\"namespace\": \"$namespace\", \"uid\": null, \"resourceVersion\": null}}}"
  render "$system/backup/dumps-claim.yaml" |
    kube patch --local -f - --type=merge -o yaml -p "{\"spec\": {\"volumeName\": \"$1\", \"storageClassName\": \"$found}}}" | kube create -f -
  retain_dumps
}

[[ ${1:-} != --help ]] || { usage && exit; }
(($# >= 4)) || { usage >&2 && exit 2; }
step=$1 system=$2 namespace=$3 group=$4 source=$4 chosen_claim='' dump='' secret=''
shift 4
systems='^(etcd|valkey|postgresql|zookeeper)$'
[[ $system =~ $systems ]] || die "SYSTEM must be etcd, valkey, postgresql or zookeeper, but it is \"$system\""
require_name "the namespace" "$namespace"
require_name "the group" "$group"
while [[ ${1:-} == --* ]]; do
  case $step$1 in
    *--claim) require_name --claim "${2:-}" && chosen_claim=$2 ;;
    restore--from) require_name --from "${2:-}" && source=$2 ;;
    restore--dump)
      dump=${2:-}
      [[ $dump =~ ^[[:alnum:]_.-]+$ ]] || die "--dump must be a file name, but it is \"$dump\""
      ;;
    *) die "$step has no option $1" ;;
  esac
  shift 2
done
[[ $step =~ ^(download|upload|exec|recover)$ || $# == 0 ]] || die "$step takes no argument \"$1\""

# The name of a CronJob has at most 52 characters.
cronjob=${group:0:45}-backup
suffix=$RANDOM$RANDOM
temporary=${group:0:45}-files-$suffix
# The members of Valkey and ZooKeeper mount this ConfigMap by the recipe's name, and those of PostgreSQL find it by its label.
restore_scripts=$system-restore
[[ $system != postgresql ]] || restore_scripts=$group-restore

case $step in
  schedule | restore | download | upload | recover) "$step" "$@" ;;
  print)
    render_cronjob
    echo "$manifest"
    ;;
  run) run_cronjobs ;;
  suspend) set_suspend true ;;
  resume) set_suspend false ;;
  unschedule) kube delete cronjobs,configmaps -l "stowage.dev/backup-of=$group" ;;
  delete-group) delete_group ;;
  exec)
    find_existing_claim
    start_pod
    kube exec "$temporary" -c files -- "$@"
    ;;
  *) usage >&2 && exit 2 ;;
esac
