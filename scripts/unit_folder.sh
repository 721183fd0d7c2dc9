#!/usr/bin/env bash
# usage: unit_folder.sh NAME
# Prints the folder of unit tests that `make test ONLY=NAME` runs. NAME may also be the path of that folder, or of the code.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

name=${1#"$PWD"/}
name=${name,,}
for prefix in ./ tests/ unit/ lib/ cmd/; do name=${name#"$prefix"}; done
name=${name%%/*}
name=${name%-stowage}
for folder in "tests/unit/${name//[-.]/_}"{,_cmd}; do
  if [[ -e $folder/CMakeLists.txt ]]; then
    echo "$folder"
    exit
  fi
done
folders=(tests/unit/*/)
folders=("${folders[@]%/}")
echo "There are no unit tests for \"$1\". Set ONLY to one of these folders: ${folders[*]##*/}" >&2
exit 2
