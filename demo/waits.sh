# shellcheck shell=bash
# Functions that the demo uses for waiting. Each wait has a deadline, and a timeout reports what it was waiting for.

pause() { read -rt 0.3 <> <(:) || true; }

# wait_for SECONDS WHAT COMMAND...: repeats COMMAND until it succeeds. At the deadline, it shows the command's last output.
wait_for() {
  local deadline=$((SECONDS + $1)) output
  until output=$("${@:3}" 2>&1); do
    if ((SECONDS >= deadline)); then
      printf 'Timed out after %d s while waiting for %s. The last check printed:\n' "$1" "$2" >&2
      tail -n 30 <<<"$output" >&2
      return 1
    fi
    pause
  done
}

# within SECONDS PROGRAM...: runs a program once, and ends it at the deadline.
within() {
  local code=0
  timeout --foreground --kill-after=5 "$@" || code=$?
  if ((code == 124)); then echo "Timed out after $1 s: ${*:2}" >&2; fi
  return "$code"
}

# prints_nothing COMMAND...: succeeds if COMMAND succeeds without output.
prints_nothing() {
  local output
  output=$("$@") && echo "$output" && [[ -z $output ]]
}

# stop_child PID NAME: asks a child of this shell to exit, and kills it if it does not.
stop_child() {
  local deadline=$((SECONDS + 60))
  kill -TERM "$1" 2>/dev/null || true
  while kill -0 "$1" 2>/dev/null; do
    if ((SECONDS >= deadline)); then
      echo "$2 did not exit within 60 s of SIGTERM, and is killed." >&2
      kill -KILL "$1"
      break
    fi
    pause
  done
  wait "$1"
}
