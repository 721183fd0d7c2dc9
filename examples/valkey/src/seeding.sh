#!/bin/sh
# Chooses the seed: the member whose volume a new shard starts from. Each function takes the members' volume notes,
# which are lines of "ORDINAL KIND FINGERPRINT ORIGINAL-SHARD EPOCH FORMER-ROLE".

# The newest epoch comes first, and within it the former primary.
with_data() { echo "$1" | grep -E '^[0-9]+ (own|copy|dump) ' | sort -k5,5nr -k6,6 -k1,1n; }
best_member() { with_data "$1" | head -n 1 | cut -d' ' -f1; }
agree_in_column() { [ "$(with_data "$1" | cut -d' ' -f"$2" | sort -u | wc -l)" = 1 ]; }
same_data() { agree_in_column "$1" 3; }
has_last_primary() { agree_in_column "$1" 4 && with_data "$1" | head -n 1 | grep -q ' primary$'; }
# Without Sentinel, member 0 of a StatefulSet is its primary.
from_plain_stateful_set() { agree_in_column "$1" 4 && echo "$1" | grep -q '^0 copy [^ ]* unknown '; }

# missing_members NOTES ORDINALS prints those of the ordinals whose volumes are not known yet.
missing_members() (
  size=$(wanted_members)
  for ordinal in $2; do
    [ "$ordinal" -ge "$size" ] || echo "$1" | grep -qE "^$ordinal (empty|own|copy|dump) " || printf ' %s' "$ordinal"
  done
)
all_ordinals() { seq 0 $(($(wanted_members) - 1)); }

awaits_restore() { [ -e /restore/restore.sh ] && [ -n "${OLDER_CLAIMS:-}" ]; }

# Member 0 may have lost its volume, so it needs the answers of all running members and of all older claims.
may_start_empty() {
  empty=$(count '^[0-9]+ empty ' "$1")
  [ "$empty" -ge 2 ] && [ "$empty" = "$(addresses | wc -l)" ] && [ -z "$(missing_members "$1" "${OLDER_CLAIMS:-}")" ]
}

# Prints the ordinal of the seed, or nothing if no choice is safe.
automatic_seed() {
  if [ -z "$(with_data "$1")" ]; then
    if may_start_empty "$1" && ! awaits_restore; then echo 0; fi
  elif [ -n "$(missing_members "$1" "$(all_ordinals)")" ]; then
    # A majority cannot have missed a failover.
    if has_last_primary "$1" && [ $((2 * $(count ' copy ' "$1"))) -gt "$(wanted_members)" ]; then best_member "$1"; fi
  elif same_data "$1" || has_last_primary "$1" || from_plain_stateful_set "$1"; then
    best_member "$1"
  fi
}

# why_no_seed NOTES SECONDS-WAITED
why_no_seed() (
  missing=$(missing_members "$1" "$(all_ordinals)") best=$(best_member "$1")
  if [ -z "$missing" ] && [ -n "$best" ]; then
    echo "your choice, because the volumes hold different data. Run this in the member whose data you want: $(seed_command "$best")"
  elif [ -n "$best" ] && [ "$2" -ge 60 ]; then
    echo "these members, whose volumes may hold newer data:$missing. To start without them: $(seed_command "$best")"
  elif [ -z "$missing" ] && awaits_restore && [ "$2" -ge 60 ]; then
    echo "the restore Job, because all volumes are empty. To start an empty database instead: $(seed_command 0)"
  elif [ -z "$best" ] && awaits_restore; then
    echo "the restore Job to fill a volume, and for that volume's member"
  else
    echo "the other members, whose volumes may hold data.${missing:+ These have not answered:$missing}"
  fi
)
