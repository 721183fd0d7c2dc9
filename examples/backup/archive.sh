# shellcheck shell=sh
# backups.sh runs these functions in the pod of files.yaml, in the folder with the dumps. Each takes the group's name.

fail() {
  echo "error: $*" >&2
  exit 1
}

# require_group FILE GROUP HOLDER
require_group() {
  [ ! -e "$1" ] || [ "$(cat "$1")" = "$2" ] || fail "the $3 has the dumps of the group $(cat "$1"), not of $2"
}

pack() {
  require_group .group "$1" claim
  set -- [0-9]*
  [ -e "$1" ] || fail "the claim has no dumps"
  [ ! -e .group ] || set -- .group "$@"
  tar -cf - "$@"
}

unpack() {
  require_group .group "$1" claim
  trap 'rm -rf .upload' EXIT
  rm -rf .upload
  mkdir .upload
  tar -xof - -C .upload
  require_group .upload/.group "$1" archive
  for file in [0-9]*; do
    if [ -e ".upload/$file" ]; then
      cmp -s "$file" ".upload/$file" || fail "the claim already has another dump named $file"
    elif [ -e "$file" ] && [ ! -e .upload/.group ]; then
      fail "the archive does not name its group, and the claim has other dumps. Choose a new claim with --claim."
    fi
  done
  [ ! -e .upload/.group ] || mv -f .upload/.group .
  mv -f .upload/* .
}
