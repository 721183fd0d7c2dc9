"""The results of the cases, their file, and the tables that compare the sides."""

import dataclasses
import itertools
import json
import pathlib
import statistics
from typing import Literal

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
    service_gaps: list[float] | None  # of the stock client of a group's Service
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


def record(file: pathlib.Path, result: Result) -> None:
    """Adds the result to the file, and prints it."""
    file.parent.mkdir(parents=True, exist_ok=True)
    with file.open("a") as lines:
        print(json.dumps(dataclasses.asdict(result)), file=lines)
    leaders = f"leaders {result.leaders}, " if result.leaders else ""
    print(
        f"  {sum(result.gaps):.2f} s without writes in {result.seconds:.0f} s, {result.lost} writes lost, "
        f"{leaders}{result.steps} steps by hand, {result.idle:.0%} idle",
        flush=True,
    )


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


@dataclasses.dataclass(frozen=True)
class Comparison:
    """The group and the better StatefulSet of one system in one situation."""

    system: str
    situation: str
    runs: list[Result]  # of the group
    ours: Summary
    theirs: Summary

    @property
    def through_service(self) -> float:
        """The seconds without writes of the group's stock client, as a mean of the runs."""
        return round(statistics.mean(sum(run.service_gaps or []) for run in self.runs), 1)


def compare(results: list[Result], systems: dict[str, str], situations: dict[str, str]) -> list[Comparison]:
    """Uses only the runs that all sides have. The dictionaries hold titles."""
    by_case = {result.case: result for result in results}
    comparisons = []
    for system, situation in itertools.product(systems, situations):
        numbers = [
            number
            for number in sorted({case.run for case in by_case})
            if all(Case(system, situation, side, number) in by_case for side in (GROUP, *POLICIES))
        ]
        if not numbers:
            continue
        runs = {side: [by_case[Case(system, situation, side, n)] for n in numbers] for side in (GROUP, *POLICIES)}
        ours, theirs = summarise(runs[GROUP]), min(summarise(runs[policy]) for policy in POLICIES)
        comparisons.append(Comparison(systems[system], situations[situation], runs[GROUP], ours, theirs))
    return comparisons


def table(headings: list[str], rows: list[list[str]]) -> str:
    lines = ["| " + " | ".join(cells) + " |" for cells in (headings, *rows)]
    return "\n".join([lines[0], "|" + "---|" * len(headings), *lines[1:]])


def table_of_cases(comparisons: list[Comparison]) -> str:
    headings = ["system", "situation", "first leader", "seconds without writes", "through the Service"]
    headings += ["writes lost", "leader's moves", "steps by hand", "duration in seconds", "better policy"]

    def cells(each: Comparison) -> list[str]:
        ours, theirs = each.ours, each.theirs
        return [
            each.system,
            each.situation,
            ", ".join(str(run.leaders[0]) for run in each.runs),
            f"{ours.without_writes:.1f} : {theirs.without_writes:.1f}",
            f"{each.through_service:.1f}",
            f"{ours.lost} : {theirs.lost}",
            f"{ours.moves:.2g} : {theirs.moves:.2g}",
            f"{ours.steps:.2g} : {theirs.steps:.2g}",
            f"{ours.seconds:.0f} : {theirs.seconds:.0f}",
            theirs.side,
        ]

    return table(headings, [cells(each) for each in comparisons])


def table_of_sums(comparisons: list[Comparison], field: Literal["situation", "system"]) -> str:
    """Has a row for each value of the field, which adds up the comparisons with that value."""

    def cells(title: str, chosen: list[Comparison]) -> list[str]:
        sides = ([each.ours for each in chosen], [each.theirs for each in chosen])
        return [
            title,
            " : ".join(f"{sum(each.without_writes for each in side):.1f}" for side in sides),
            f"{sum(each.through_service for each in chosen):.1f}",
            " : ".join(f"{sum(each.lost for each in side)}" for side in sides),
            " : ".join(f"{sum(each.seconds for each in side):,.0f}" for side in sides),
        ]

    titles = dict.fromkeys(getattr(each, field) for each in comparisons)
    rows = [cells(title, [each for each in comparisons if getattr(each, field) == title]) for title in titles]
    headings = [field, "seconds without writes", "through the Service", "writes lost", "duration in seconds"]
    return table(headings, [*rows, cells("all", comparisons)])
