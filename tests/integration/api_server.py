"""Gives the recipe modules their part of tests/harness. Scripts import them with only tests/integration on the path."""

import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
from harness import MERGE, Api, run, wait_for

__all__ = ["MERGE", "Api", "run", "wait_for"]
