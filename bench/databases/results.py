"""The results of the cases, their file, and the table that compares the sides."""

import dataclasses
import json
import pathlib
import statistics
from collections.abc import Iterable

GROUP = "group"
POLICIES = ("Parallel", "OrderedReady")


@dataclasses.dataclass(frozen=True)
class Case:
    system: str
    situation: str
    side: str  # GROUP, or the podManagementPolicy of a StatefulSet
    run: int


@dataclasses.dataclass(frozen=True)
class Result:
    case: Case
    leaders: list[int]  # the ordinals of the members that have led, in order
    gaps: list[float]  # of the client that tries the pods, in seconds
    service_gaps: list[float] | None  # of the client of the leader's Service, if there is one
    acknowledged: int
    lost: int
    steps: int
    seconds: float
    idle: float  # the share of the CPU time that the machine was idle


def load(file: pathlib.Path) -> list[Result]:
    results = []
    for number, line in enumerate(file.read_text().splitlines() if file.exists() else [], 1):
        try:
            fields = json.loads(line)
            results.append(Result(**fields | {"case": Case(**fields["case"])}))
        except (ValueError, TypeError, KeyError) as error:
            raise SystemExit(f"error: line {number} of {file} is not a result ({error}). Delete that line.") from None
    return results


def append(file: pathlib.Path, result: Result) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    with file.open("a") as lines:
        print(json.dumps(dataclasses.asdict(result)), file=lines)


@dataclasses.dataclass(frozen=True, order=True)
class Summary:
    """The runs of one side in one situation. The better summary is the lower one."""

    lost: int
    without_writes: float
    steps: float
    seconds: float
    moves: float
    side: str


def summarise(runs: list[Result]) -> Summary:
    return Summary(
        lost=sum(run.lost for run in runs),
        without_writes=round(statistics.mean(sum(run.gaps) for run in runs), 1),
        steps=statistics.mean(run.steps for run in runs),
        seconds=statistics.mean(run.seconds for run in runs),
        moves=statistics.mean(len(run.leaders) - 1 for run in runs),
        side=runs[0].case.side,
    )


def row(cells: Iterable[object]) -> str:
    return "| " + " | ".join(map(str, cells)) + " |"


def table(results: list[Result], systems: dict[str, str], situations: dict[str, str]) -> str:
    """Compares the group with the better StatefulSet, in the runs that all sides have. The dictionaries hold titles."""
    headings = ["system", "situation", "first leader", "seconds without writes", "through the leader's Service"]
    headings += ["writes lost", "leader's moves", "steps by hand", "duration in seconds", "better policy"]
    lines, totals = [row(headings), "|" + "---|" * len(headings)], [0.0, 0.0]
    by_case = {result.case: result for result in results}
    for system, situation in ((system, situation) for system in systems for situation in situations):
        numbers = [
            number
            for number in sorted({case.run for case in by_case})
            if all(Case(system, situation, side, number) in by_case for side in (GROUP, *POLICIES))
        ]
        if not numbers:
            continue
        runs = {side: [by_case[Case(system, situation, side, n)] for n in numbers] for side in (GROUP, *POLICIES)}
        ours, theirs = summarise(runs[GROUP]), min(summarise(runs[policy]) for policy in POLICIES)
        service = [sum(run.service_gaps) for run in runs[GROUP] if run.service_gaps is not None]
        cells = [
            systems[system],
            situations[situation],
            ", ".join(str(run.leaders[0]) for run in runs[GROUP]),
            f"{ours.without_writes:.1f} : {theirs.without_writes:.1f}",
            f"{statistics.mean(service):.1f}" if service else "",
            f"{ours.lost} : {theirs.lost}",
            f"{ours.moves:.2g} : {theirs.moves:.2g}",
            f"{ours.steps:.2g} : {theirs.steps:.2g}",
            f"{ours.seconds:.0f} : {theirs.seconds:.0f}",
            theirs.side,
        ]
        lines.append(row(cells))
        totals = [totals[0] + ours.without_writes, totals[1] + theirs.without_writes]
    lines.append(row(["all", "", "", f"{totals[0]:.1f} : {totals[1]:.1f}", *[""] * 6]))
    return "\n".join(lines)
