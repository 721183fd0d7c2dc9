"""Tells the commands that delete or overwrite something."""

import re

DESTRUCTIVE = re.compile(
    r"(kubectl (delete|drain|apply|replace|patch|scale|(label|annotate) .*--overwrite|stowage (replace|rollback))"
    r"|helm (uninstall|upgrade|rollback)|helm install .*--take-ownership|velero restore|git push|rm|mv|sed -i)\b"
)


def destructive(command: str) -> bool:
    return bool(DESTRUCTIVE.match(command)) and "--dry-run" not in command
