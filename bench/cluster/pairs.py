"""Two builds of Stowage as a table. Runs of the same turn are a pair; the difference is the median of the pairs'."""

from __future__ import annotations

from statistics import median
from typing import Any

Run = dict[str, float]
Side = dict[str, Any]  # {"runs": [Run], "failures": [str]}

# key, title, digits
COLUMNS = [
    ("cpu_ms_per_pod", "CPU ms/pod", 3),
    ("arrival_cpu_ms_per_pod", "CPU ms/pod at rate", 3),
    ("rss_mb", "peak RSS MB", 1),
    ("p99_ms", "p99 ms", 1),
]


def difference(earlier: list[Run], present: list[Run], key: str) -> float | None:
    """How much more the present build needs, in percent; None without a pair."""
    before = {run["turn"]: run[key] for run in earlier if run.get(key)}
    changes = [100 * (run[key] / before[run["turn"]] - 1) for run in present if key in run and run["turn"] in before]
    return median(changes) if changes else None


def cell(earlier: Side, present: Side, key: str, digits: int) -> str:
    # As in table.py: one failed run, and there is no number.
    if earlier["failures"] or present["failures"]:
        return " : ".join("failed" if side["failures"] else "not failed" for side in (earlier, present))
    change = difference(earlier["runs"], present["runs"], key)
    if change is None:
        return "none"
    medians = [median(run[key] for run in side["runs"]) for side in (earlier, present)]
    return f"{medians[0]:.{digits}f} : {medians[1]:.{digits}f} ({change:+.1f} %)"


def markdown(results: list[dict[str, Any]]) -> str:
    lines = [
        "earlier : present build (how much more the present one needs, median of the pairs)",
        "",
        "| nodes | pods | workload | pairs | " + " | ".join(title for _, title, _ in COLUMNS) + " |",
        "|---|---|---|---|" + "---|" * len(COLUMNS),
    ]
    for result in results:
        earlier, present = (result["schedulers"][name] for name in ("earlier", "stowage"))
        cells = [cell(earlier, present, key, digits) for key, _, digits in COLUMNS]
        lines.append(
            f"| {result['nodes']} | {result['pods']} | {result['workload']} | {len(present['runs'])} | "
            + " | ".join(cells)
            + " |"
        )
        for name, side in (("earlier", earlier), ("present", present)):
            lines += [f"{name} build failed: {failure}" for failure in side["failures"]]
    return "\n".join(lines) + "\n"
