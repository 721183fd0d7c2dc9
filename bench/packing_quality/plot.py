#!/usr/bin/env python3
"""Draws what `make bench-packing OUT=file.json` measured, as an SVG: for one workload, how much each policy places and
at which cost.

plot.py RESULTS.json OUTPUT.svg [WORKLOAD]
"""

import html
import json
import pathlib
import sys
from typing import Any

WIDTH = 760
ROW = 24
LABEL = 170  # width of the policies' names
PANEL = 250  # longest bar
GAP = 70
OURS = "#2f6f9f"
OTHERS = "#9aa5ad"

Entry = dict[str, Any]


def text(x: float, y: float, content: str, anchor: str = "start", weight: str = "normal") -> str:
    return f'<text x="{x:g}" y="{y:g}" text-anchor="{anchor}" font-weight="{weight}">{html.escape(content)}</text>'


def bars(entries: list[Entry], values: list[float], left: float, title: str, form: str, start: float) -> list[str]:
    """One panel. Bars begin at `start`, so that small differences are visible; the title says so."""
    parts = [text(left, 44, title, weight="bold")]
    longest = max(max(values) - start, 1e-9)
    for row, (entry, value) in enumerate(zip(entries, values)):
        y = 58 + row * ROW
        width = max(value - start, 0) / longest * PANEL
        colour = OURS if str(entry["policy"]).startswith("Packing/") else OTHERS
        parts.append(f'<rect x="{left:g}" y="{y}" width="{width:.1f}" height="{ROW - 8}" fill="{colour}"/>')
        parts.append(text(left + width + 5, y + 13, form.format(value)))
    return parts


def draw(results: list[Entry], workload: str) -> str:
    entries = [entry for entry in results if entry["workload"] == workload]
    if not entries:
        sys.exit(f"no results for workload {workload}")
    height = 70 + ROW * len(entries)
    allocated = [float(entry["allocated"]["100"]) for entry in entries]
    costs = [float(entry["costInUse"]["50"]) for entry in entries]
    start = float(int(min(allocated)) // 5 * 5)
    second = LABEL + PANEL + GAP
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH + 60} {height}" font-family="sans-serif" font-size="12">',
        '<rect width="100%" height="100%" fill="white"/>',
        text(10, 20, f"Workload {workload}: the same pods, placed by each policy", weight="bold"),
    ]
    for row, entry in enumerate(entries):
        parts.append(text(LABEL - 8, 71 + row * ROW, str(entry["policy"]), "end"))
    parts += bars(entries, allocated, LABEL, f"% of GPUs allocated (bars from {start:g})", "{:.1f}", start)
    parts += bars(entries, costs, second, "% of the cluster's cost in use at half load", "{:.0f}", 0)
    return "\n".join([*parts, "</svg>", ""])


def main() -> None:
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    results = json.loads(pathlib.Path(sys.argv[1]).read_text())
    workload = sys.argv[3] if len(sys.argv) == 4 else results[0]["workload"]
    pathlib.Path(sys.argv[2]).write_text(draw(results, workload))


if __name__ == "__main__":
    main()
