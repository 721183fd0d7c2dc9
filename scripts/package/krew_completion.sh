#!/bin/sh
# Runs the completion script of the installed plugin version. Users of krew copy this file into krew's bin folder as
# kubectl_complete-stowage. A symbolic link would break, because krew upgrade deletes the folder of the old version.
plugin="$(readlink "$(dirname "$0")/kubectl-stowage")" || exit 1
exec "$(dirname "$plugin")/kubectl_complete-stowage" "$@"
