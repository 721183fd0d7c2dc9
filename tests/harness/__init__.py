"""What the Python tests on a real control plane share. README.md in this folder shows how to write a scenario."""

from .api import MERGE, Api
from .commands import run, wait_for
from .control_plane import CONTROLPLANE, ROOT, ControlPlane

__all__ = ["CONTROLPLANE", "MERGE", "ROOT", "Api", "ControlPlane", "run", "wait_for"]
