#!/usr/bin/env python3
"""Writes the table of alerts in docs/reference/alerts.md from the runbooks; scripts/lint/docs.py fails while the table is outdated."""
import pathlib
import re

MARKS = ("<!-- alerts: begin, written by make docs -->", "<!-- alerts: end -->")
SEVERITIES = ("critical", "warning", "info")
HEADINGS = ["Meaning", "Impact", "Diagnosis", "Mitigation"]


def row(page):
    text = page.read_text()
    headings = re.findall(r"^## (.+)", text, re.M)
    if headings != HEADINGS:
        raise SystemExit(f"{page}: the headings are {headings}; a runbook has {HEADINGS}")
    severity = re.search(r"^Severity: (\w+)\.", text, re.M).group(1)
    meaning = " ".join(re.search(r"^## Meaning\n\n((?:.+\n)+)", text, re.M).group(1).split())
    return SEVERITIES.index(severity), page.stem, f"| [{page.stem}](../runbooks/{page.name}) | {severity} | {meaning} |"


def table(root):
    rows = sorted(row(page) for page in (root / "docs/runbooks").glob("*.md"))
    return "\n".join(["| alert | severity | meaning |", "|---|---|---|", *(text for _, _, text in rows)])


def with_table(root, text):
    before, rest = text.split(MARKS[0])
    return f"{before}{MARKS[0]}\n{table(root)}\n{MARKS[1]}{rest.split(MARKS[1])[1]}"


if __name__ == "__main__":
    ROOT = pathlib.Path(__file__).resolve().parent.parent
    PAGE = ROOT / "docs/reference/alerts.md"
    PAGE.write_text(with_table(ROOT, PAGE.read_text()))
