"""Reads the shipped dashboards by Grafana's rules for rows, variables, thresholds and value mappings."""

import itertools
import json
import pathlib
from collections.abc import Iterator

FOLDER = pathlib.Path(__file__).resolve().parents[2] / "charts/stowage/files/dashboards"
OPTIONAL_FEATURES = ("_rebalancer_", "_hot_nodes", "_start_first_", "_eviction_webhook_", "_device_", "_role_probe_")


def dashboard(program: str) -> dict:
    return json.loads((FOLDER / f"stowage-{program}.json").read_text())


def panels_of(board: dict) -> list[dict]:
    """Includes the panels inside collapsed rows."""
    return [panel for item in board["panels"] for panel in (item["panels"] if item["type"] == "row" else [item])]


def panel_named(program: str, title: str) -> dict:
    (panel,) = (each for each in panels_of(dashboard(program)) if each["title"] == title)
    return panel


def filled(expression: str, job: str) -> str:
    values = {"$cluster": "here", "$job": job, "$instance": ".+", "$__rate_interval": "1m", "$__range": "1h"}
    for name, value in values.items():
        expression = expression.replace(name, value)
    return expression


def default_query(target: dict) -> str:
    """Fills in $__rate_interval for the last hour: four times the query's minimum step, or the data source's 15s."""
    step = target.get("interval", "15s")
    return target["expr"].replace("$__rate_interval", f"{4 * int(step[:-1])}{step[-1]}")


def shown(panel: dict, value: float | None) -> str:
    """Returns the text of a stat, followed by its color unless that is the ordinary one."""
    field = panel["fieldConfig"]["defaults"]
    base, *steps = field["thresholds"]["steps"]
    color = [base, *(step for step in steps if value is not None and value >= step["value"])][-1]["color"]
    if value is None:
        text = field["noValue"]
    else:
        names = {key: each["text"] for mapping in field["mappings"] for key, each in mapping["options"].items()}
        text = names.get(f"{value:g}", format(value, ".0%" if field["unit"] == "percentunit" else "g"))
    return text if color == "text" else f"{text} ({color})"


def layout_faults(board: dict) -> Iterator[str]:
    rows = [item for item in board["panels"] if item["type"] == "row"]
    ids = [item["id"] for item in rows + panels_of(board)]
    if len(ids) != len(set(ids)):
        yield "two panels have the same id"
    if {item["type"] for item in board["panels"][1 : board["panels"].index(rows[1])]} != {"stat"}:
        yield "the first row must be open, and consist of stats"
    for items in (board["panels"], *([row, *row["panels"]] for row in rows)):
        cells = [
            cell
            for at in (item["gridPos"] for item in items)
            for cell in itertools.product(range(at["x"], at["x"] + at["w"]), range(at["y"], at["y"] + at["h"]))
        ]
        if len(cells) != len(set(cells)) or max(cells)[0] >= 24:
            yield f"the panels after {items[0]['title']} overlap or leave the grid"
    for row in rows:
        if row["collapsed"] != bool(row["panels"]):
            yield f"the row {row['title']} must contain its panels if, and only if, it is collapsed"
    for panel in panels_of(board):
        query = panel["targets"][0]
        if panel["type"] == "stat":
            if not query["instant"] or shown(panel, None) != "Unknown":
                yield f"{panel['title']} can look healthy without data"
        elif any(word in query["expr"] for word in OPTIONAL_FEATURES) == (panel in board["panels"]):
            yield f"{panel['title']} must be collapsed if, and only if, its feature is off by default"
