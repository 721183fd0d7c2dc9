# shellcheck shell=bash
# Functions that inspect built programs, including those of another architecture. Source this file in the root of the
# checkout.

# cmake_value BUILD_DIR NAME: prints a variable from CMake's cache.
cmake_value() { sed -n "s/^$2:[A-Z]*=//p" "$1/CMakeCache.txt"; }

# loader_of PROGRAM: prints the path of the dynamic loader, or nothing for a static program.
loader_of() { readelf -W -l "$1" | sed -n 's/.*program interpreter: \(.*\)\]$/\1/p'; }

# architecture_of PROGRAM: prints amd64 or arm64.
architecture_of() { readelf -h "$1" | sed -n 's/.*Machine:.*X86-64.*/amd64/p; s/.*Machine:.*AArch64.*/arm64/p'; }

# libraries_of BUILD_DIR PROGRAM...: prints the paths of the loader and of all shared libraries. Fails if one is
# missing.
libraries_of() {
  local emulator program listed=''
  emulator="$(cmake_value "$1" CMAKE_CROSSCOMPILING_EMULATOR)"
  for program in "${@:2}"; do
    [[ -n $(loader_of "$program") ]] || continue # Skip static programs.
    listed+="$(${emulator:+"$emulator"} "$(loader_of "$program")" --list "$program")"$'\n' || return 1
  done
  # The loader prints "NAME => PATH (ADDRESS)" for a library, and "PATH (ADDRESS)" for itself.
  awk '$2 == "=>" { print $3 } $1 ~ /^\// && $2 ~ /^\(/ { print $1 }' <<<"$listed" | sort -u
}

# check_hardening PROGRAM...: checks that the programs are hardened, unless RELEASE_FLAGS is set.
check_hardening() {
  if [[ -n ${RELEASE_FLAGS:-} ]]; then
    echo "hardening is not checked: these programs were built with $RELEASE_FLAGS, for a trial" >&2
  else
    python3 scripts/hardened.py "$@"
  fi
}
