#!/bin/bash
# Chooses the seed: the member that starts a new ensemble alone, from its volume. Each function takes the output of survey.

ordinals() { grep -E "^[0-9]+ ($1)" <<< "$2" | cut -d' ' -f1 | paste -sd' '; }
with_data() { grep -E '^[0-9]+ data ' <<< "$1" | LC_ALL=C sort -k4,4r -k1,1n; }
best_member() { with_data "$1" | head -n 1 | cut -d' ' -f1; }
seed_command() { echo "kubectl exec ${POD_NAME%-*}-$1 -n $STOWAGE_NAMESPACE -c zookeeper -- bash /recipe/seed.sh"; }

# Prints the ordinal of the seed, or nothing if no choice is safe.
choose_seed() {
  local chosen origin
  read -r chosen _ origin _ <<< "$(grep ' consent$' <<< "$1")"
  if [[ -n $(ordinals 'serving|electing|restoring' "$1") ]]; then
    return
  elif [[ -n $(ordinals seeding "$1") ]]; then
    ordinals seeding "$1" | cut -d' ' -f1
  elif [[ -n $chosen ]]; then
    # A person cannot easily tell which volume of an ensemble is the newest.
    best_member "$(grep -F " $origin " <<< "$1")" | grep . || echo "$chosen"
  elif [[ -z $(ordinals silent "$1") ]]; then
    case $(with_data "$1" | cut -d' ' -f3 | sort -u | wc -l) in
      # The operator allows no bootstrap beside claims that were created in advance, but these have turned out to be empty.
      0) [[ -z ${OLDER_CLAIMS:-} || -e /restore/restore.sh ]] || echo 0 ;;
      1) best_member "$1" ;;
    esac
  fi
}

older_claims_have_answered() {
  local ordinal
  for ordinal in ${OLDER_CLAIMS:-}; do
    ! grep -qx "$ordinal silent" <<< "$1" || return
  done
}

# why_no_seed SURVEY SECONDS-WAITED [LAST-CHOSEN-SEED]
why_no_seed() {
  local electing silent best
  electing=$(ordinals electing "$1") silent=$(ordinals silent "$1") best=$(best_member "$1")
  if [[ -n $(ordinals restoring "$1") ]]; then
    echo "the restore Job to fill the volume of member $(ordinals restoring "$1"). If the Job has failed, its log says why"
  elif [[ -n ${3:-} ]]; then
    echo "member $3 to start the ensemble from its volume. If it does not start, its log says why"
  elif (($2 < 20 || $(count ' (serving|seeding|consent$)' "$1") > 0 || 2 * $(wc -w <<< "$electing") > $(wanted_members))); then
    echo "a leader, because this member has no data of its own"
  elif [[ -n $silent ]] && { (($2 < 60)) || [[ -z $electing$best ]]; }; then
    echo "these members, whose volumes may hold data: $silent"
  elif [[ -n $electing ]]; then
    echo "a leader, but too few members have their data. If the other volumes cannot return, continue with the remaining data," \
      "which may lack the last writes: $(seed_command "${electing%% *}")"
  elif [[ -n $silent ]]; then
    echo "these members, whose volumes may hold newer data: $silent. To start without them: $(seed_command "$best")"
  elif [[ -n $best ]]; then
    echo "your choice, because the volumes come from different ensembles or dumps. Run this in the member whose data you want: $(seed_command "$best")"
  elif (($2 < 60)); then
    echo "a restore, because all volumes are empty"
  else
    echo "a restore, because all volumes are empty. To start an empty ensemble instead: $(seed_command 0)"
  fi
}
