#!/usr/bin/env python3
"""Turns the demo's first table of nodes into the README's picture. It reads the demo's output from standard input.

make demo >demo.txt && demo/picture_svg.py <demo.txt >docs/images/demo.svg
"""

import dataclasses
import itertools
import re
import sys

# A row of picture.py: the node and its zone, then one cell for each scheduler.
CELL = r"\S+ +(?:(\d+)% \S+ +(\d+)% +(\d+)|\S+ +empty)"
ROW = re.compile(rf"(\w+)-\d+ +\S+ +{CELL} +{CELL}")
TOTAL = re.compile(r"(\S+) +(\d+ pods on \d+ of \d+ nodes), \d+ empty; (\d+ cores in use), .*")

MARGIN = 16
NODE_WIDTH, NODE_HEIGHT, NODE_GAP = 32, 72, 5
SIZE_GAP = 14  # The extra space between nodes of different sizes.
PADDING = 3
PANEL_HEIGHT = 132
LEGEND_HEIGHT = 26
CPU, MEMORY, TEXT, MUTED = "#2563a8", "#e69f3c", "#1f2328", "#59636e"


@dataclasses.dataclass
class Node:
    size: str
    cpu_percent: int
    memory_percent: int
    pods: int


@dataclasses.dataclass
class Panel:
    scheduler: str
    summary: str
    nodes: list[Node]


def read_panels(output: str) -> list[Panel]:
    """Returns the two sides of the first table, or nothing if the output has no complete table."""
    sides: list[list[Node]] = [[], []]
    panels: list[Panel] = []
    for line in output.splitlines():
        if row := ROW.fullmatch(line):
            size, *cells = row.groups(default="0")
            sides[0].append(Node(size, *map(int, cells[:3])))
            sides[1].append(Node(size, *map(int, cells[3:])))
        elif sides[0] and (total := TOTAL.fullmatch(line)):
            panels.append(Panel(total[1], f"{total[2]}, {total[3]}", sides[len(panels)]))
            if len(panels) == len(sides):
                return panels
    return []


def rectangle(x: float, y: float, width: float, height: float, style: str) -> str:
    return f'<rect x="{x:g}" y="{y:g}" width="{width:g}" height="{height:g}" {style}/>'


def draw_node(node: Node, x: int, y: int) -> list[str]:
    if not node.pods:
        return [rectangle(x, y, NODE_WIDTH, NODE_HEIGHT, f'rx="3" fill="none" stroke="{MUTED}" stroke-dasharray="3"')]
    shapes = [rectangle(x, y, NODE_WIDTH, NODE_HEIGHT, f'rx="3" fill="#eef1f4" stroke="{MUTED}"')]
    width = NODE_WIDTH / 2 - PADDING
    for index, (percent, colour) in enumerate([(node.cpu_percent, CPU), (node.memory_percent, MEMORY)]):
        height = (NODE_HEIGHT - 2 * PADDING) * percent / 100
        top = y + NODE_HEIGHT - PADDING - height
        shapes.append(rectangle(x + PADDING + index * width, top, width, height, f'fill="{colour}"'))
    return shapes


def draw_panel(panel: Panel, y: int) -> tuple[list[str], int]:
    """Returns the shapes, and the right edge of the last node."""
    title = f'<tspan font-weight="bold">{panel.scheduler}:</tspan> {panel.summary}'
    shapes = [f'<text x="{MARGIN}" y="{y + 14}" font-size="16">{title}</text>']
    x, top = MARGIN, y + 26
    for size, nodes in itertools.groupby(panel.nodes, key=lambda node: node.size):
        shapes.append(f'<text x="{x}" y="{top + NODE_HEIGHT + 16}" fill="{MUTED}">{size} nodes</text>')
        for node in nodes:
            shapes += draw_node(node, x, top)
            x += NODE_WIDTH + NODE_GAP
        x += SIZE_GAP
    return shapes, x - SIZE_GAP - NODE_GAP


def draw_legend(y: int) -> list[str]:
    entries = [
        (MARGIN, f'fill="{CPU}"', "requested CPU"),
        (MARGIN + 150, f'fill="{MEMORY}"', "requested memory"),
        (MARGIN + 325, f'fill="none" stroke="{MUTED}" stroke-dasharray="3"', "empty node"),
    ]
    return [
        f'{rectangle(x, y, 13, 13, style)}<text x="{x + 19}" y="{y + 11}">{name}</text>' for x, style, name in entries
    ]


def draw(panels: list[Panel]) -> str:
    shapes: list[str] = []
    y, width = MARGIN, 0
    for panel in panels:
        panel_shapes, right = draw_panel(panel, y)
        shapes += panel_shapes
        y, width = y + PANEL_HEIGHT, max(width, right + MARGIN)
    height = y + LEGEND_HEIGHT
    return "\n".join(
        [
            f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}"',
            f'     font-family="sans-serif" font-size="13" fill="{TEXT}">',
            f"<title>{'. '.join(f'{panel.scheduler}: {panel.summary}' for panel in panels)}</title>",
            # The picture has its own background, because it cannot know whether the page is light or dark.
            rectangle(0.5, 0.5, width - 1, height - 1, 'rx="8" fill="white" stroke="#d1d9e0"'),
            *shapes,
            *draw_legend(y),
            "</svg>",
        ]
    )


def main() -> None:
    panels = read_panels(sys.stdin.read())
    if not panels:
        sys.exit(f"The input lacks the demo's table of nodes.\n\n{__doc__}")
    print(draw(panels))


if __name__ == "__main__":
    main()
