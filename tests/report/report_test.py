#!/usr/bin/env python3
"""The pages of `kubectl stowage simulate --html` in a real browser, as wide as a phone and as a desk.

tests/report/report_test.py BUILD [unittest's arguments]

It needs chromium on PATH. With STOWAGE_REPORT_PICTURES=folder, it leaves a picture of each page there.
"""

import html
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
NODES = 300
# A frame has the width that it is given, while a window has a least one.
FRAME = """<!doctype html><body style="margin:0"><iframe src="report.html" style="border:0;width:%dpx;height:2400px"></iframe><script>
document.querySelector("iframe").onload = ({target}) => {
  const view = target.contentWindow, page = view.document, all = selector => [...page.querySelectorAll(selector)];
  const height = text => text.getBoundingClientRect().height;
  document.body.dataset.seen = JSON.stringify({
    width: page.documentElement.scrollWidth,
    text: page.body.innerText,
    loaded: view.performance.getEntriesByType("resource").length + all("script, link, img").length,
    viewport: all("meta[name=viewport]").length,
    cells: all(".node").filter(cell => cell.getBoundingClientRect().width >= 4).length,
    figures: all(".figures b").map(each => each.innerText),
    cut: all("pre").filter(each => each.scrollWidth > each.clientWidth).length,
    curves: all("svg polyline").length,
    smallest: Math.min(...all("svg text").map(height), ...all("p, td, th").map(each => parseFloat(view.getComputedStyle(each).fontSize))),
  });
};</script>"""


def cluster():
    room = {"cpu": "16", "memory": "64Gi", "pods": "110"}
    names = [f"ip-10-0-{i // 100}-{i % 100}.eu-central-1.compute.internal" for i in range(NODES)]
    items = [
        {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name}, "status": {"allocatable": room}}
        for name in names
    ]
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web", "uid": "web", "controller": True}
    for i in range(NODES * 5):
        container = {
            "name": "main",
            "resources": {"requests": {"cpu": f"{250 * (1 + i % 7)}m", "memory": f"{1 + i % 5}Gi"}},
        }
        items.append(
            {
                "apiVersion": "v1",
                "kind": "Pod",
                "metadata": {"name": f"checkout-service-7d9f8b6c5d-{i:05}", "ownerReferences": [owner]},
                "spec": {"nodeName": names[i * i % 1009 % NODES], "containers": [container]},
            }
        )
    return {"apiVersion": "v1", "kind": "List", "items": items}, names


class Report(unittest.TestCase):
    def setUp(self):
        self.browser = shutil.which("chromium") or self.fail(
            "chromium is not on PATH; type: sudo apt-get install chromium"
        )
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="stowage-report."))
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)
        objects, self.nodes = cluster()
        (self.folder / "cluster.json").write_text(json.dumps(objects))

    def look(self, width, *flags):
        (self.folder / "frame.html").write_text(FRAME % width)
        words = [
            self.browser,
            "--headless",
            "--disable-gpu",
            "--disable-quic",
            "--no-first-run",
            "--disable-background-networking",
            "--disable-component-update",
            "--disable-sync",
            "--allow-file-access-from-files",
            f"--user-data-dir={self.folder}/browser",
            *(["--no-sandbox"] if os.geteuid() == 0 else []),
            *flags,
            (self.folder / "frame.html").as_uri(),
        ]
        return subprocess.run(words, capture_output=True, text=True, check=True, timeout=120).stdout

    def check(self, name, *question):
        done = subprocess.run(
            [
                BUILD / "cmd/kubectl-stowage/kubectl-stowage",
                "simulate",
                "--from",
                self.folder / "cluster.json",
                "--html",
                self.folder / "report.html",
                *question,
            ],
            capture_output=True,
            text=True,
            check=False,
        )
        self.assertEqual(done.returncode, 0, done.stderr)
        for width in 360, 1200:
            seen = json.loads(html.unescape(re.search(r'data-seen="([^"]*)"', self.look(width, "--dump-dom")).group(1)))
            if pictures := os.environ.get("STOWAGE_REPORT_PICTURES"):
                self.look(width, f"--window-size={width},2400", f"--screenshot={pictures}/{name}-{width}.png")
            with self.subTest(width=width):
                self.assertLessEqual(seen["width"], width, "the page scrolls sideways")
                self.assertEqual((seen["loaded"], seen["cut"], seen["viewport"]), (0, 0, 1))
                self.assertGreaterEqual(seen["cells"], NODES, "each node has a cell that one can see")
                self.assertGreaterEqual(seen["smallest"], 11, "some text is too small to read")
        return seen

    def test_a_comparison(self):
        seen = self.check("compare", "--details")
        self.assertRegex(seen["text"], r"^You can save \d+ % of the cost")
        self.assertIn("Stowage, Consolidate", seen["text"])
        self.assertGreaterEqual(seen["curves"], 5)

    def test_the_details_are_folded_away(self):
        seen = self.check("short")
        self.assertRegex(" | ".join(seen["figures"]), r"^unknown \| \d+ % \| 0 of 1$")
        text = seen["text"]
        self.assertRegex(text, r"(?s)After action 1.*What you can do.*CPU requested")
        self.assertNotIn("Stowage, Consolidate", text)

    def test_a_plan(self):
        self.assertIn("checkout-service", self.check("consolidate", "--consolidate")["text"])

    def test_a_removed_node(self):
        self.assertIn(self.nodes[1], self.check("remove", "--remove-node", self.nodes[1])["text"])

    def test_a_manifest(self):
        pod = {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": "new"},
            "spec": {"containers": [{"resources": {"requests": {"cpu": "8"}}}]},
        }
        (self.folder / "pod.json").write_text(json.dumps(pod))
        self.assertIn("1 of 1 pods fit", self.check("fit", "-f", self.folder / "pod.json")["text"])


if __name__ == "__main__":
    unittest.main()
