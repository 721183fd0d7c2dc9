"""Runs blocks of the manual as a reader pastes them: in an interactive shell, which goes on after an error."""

import contextlib
import dataclasses
import os
import pathlib
import re
import shlex
import signal
import subprocess
import tempfile
import threading
from collections.abc import Mapping

# Bash runs its ERR trap neither within a list with && nor within a pipeline, and pipefail would make the shell kinder
# than the reader's. So each program is called through a function that records its exit status.
PRELUDE = r"""
PS1= PS2=; unset HISTFILE PROMPT_COMMAND; set +m +H; umask 022
_paste_call() {
  local _paste_status=1
  if [[ -n $_paste_fail && "$*" == *"$_paste_fail"* ]]; then
    echo "$1: the test lets this command fail" >&2
  else
    command "$@"
    _paste_status=$?
  fi
  local _paste_text="$*"
  printf '%s %s %s\n' "$_paste_status" "${BASH_LINENO[1]}" "${_paste_text//$'\n'/ }" >>"$_paste_log"
  return "$_paste_status"
}
_paste_wrap() {
  local _paste_name
  for _paste_name; do
    [[ $(type -t -- "$_paste_name") != file ]] || eval "function $_paste_name { _paste_call $_paste_name \"\$@\"; }"
  done
}
"""
DONE = "@@the block has ended"
BROKEN_PIPE = 128 + signal.SIGPIPE


@dataclasses.dataclass
class Pasted:
    output: str  # Standard output and standard error.
    commands: list[str]  # The programs that were called, with their arguments, in the order in which they ended.
    failures: list[str]  # The commands that failed unexpectedly, and the shell's own errors.


class Shell(contextlib.ExitStack):
    """One bash with the usual umask, so that a block has the variables of the blocks before it. Use it as a context manager."""

    def __init__(self, environment: Mapping[str, str], folder: pathlib.Path) -> None:
        super().__init__()
        self.private = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="stowage-paste.")))
        self.bash = self.enter_context(
            subprocess.Popen(
                ["bash", "--norc", "--noediting", "-i"],
                cwd=folder,
                env=environment,
                text=True,
                errors="replace",
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
        )
        self.callback(self._kill)
        self._type(PRELUDE, 60)

    def run(self, block: str, may_fail: str = "", limit: float = 300) -> str:
        """Returns what the block prints. Raises AssertionError if a command fails unexpectedly, or a variable is unset."""
        self._type("set -u", limit)
        pasted = self.paste(block, may_fail=may_fail, limit=limit)
        self._type("set +u", limit)
        if pasted.failures:
            raise AssertionError("\n".join([*pasted.failures, "--- the block printed:", pasted.output]))
        return pasted.output

    def paste(self, block: str, fail: str = "", may_fail: str = "", limit: float = 300) -> Pasted:
        """Runs the block to its end, whatever fails.

        Each command that contains the text `fail` is not run, and ends with status 1. A failure is expected of that command,
        of one that contains `may_fail`, and on a line that has `||` or begins with if, elif, while, until or `!`.
        """
        file, log = self.private / "block.sh", self.private / "commands"
        file.write_text(block + "\n")
        log.write_text("")
        words = " ".join(sorted(set(re.findall(r"[\w./][\w./-]*", block))))
        output = self._type(
            f"_paste_fail={shlex.quote(fail)} _paste_log={log}; _paste_wrap {words}\nsource {file} </dev/null", limit
        )
        calls = [line.split(" ", 2) for line in log.read_text(errors="replace").split("\n")[:-1]]
        if fail and not any(fail in text for _, _, text in calls):
            raise AssertionError(f"the block ran no command with `{fail}`:\n{output}")
        conditions = _lines_of_conditions(block)
        failures = [
            f"status {status}: {text}"
            for status, number, text in calls
            if int(status) not in (0, BROKEN_PIPE)
            and int(number) not in conditions
            and not any(part and part in text for part in (fail, may_fail))
        ]
        return Pasted(output, [text for _, _, text in calls], failures + re.findall(r"^bash: .*", output, re.MULTILINE))

    def _type(self, text: str, limit: float) -> str:
        self.bash.stdin.write(f"{text}\necho {DONE}\n")
        self.bash.stdin.flush()
        timer = threading.Timer(limit, self._kill)
        timer.start()
        output = ""
        try:
            for line in self.bash.stdout:
                output += line
                if line.endswith(DONE + "\n"):
                    return output.removesuffix(DONE + "\n")
        finally:
            timer.cancel()
        raise AssertionError(f"the block closed the shell, or did not end within {limit} s:\n{output}")

    def _kill(self) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.bash.pid, signal.SIGKILL)


def _lines_of_conditions(block: str) -> set[int]:
    numbers, first = set(), 1
    for line in re.split(r"(?<![\\|])\n", block):
        following = first + line.count("\n") + 1
        if re.search(r"^\s*(if|elif|while|until|!) |\|\|", line):
            numbers.update(range(first, following))
        first = following
    return numbers
