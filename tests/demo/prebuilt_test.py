#!/usr/bin/env python3
"""demo/prebuilt.py, with a server on loopback in the place of envtest's index and of Kubernetes' releases."""
import hashlib
import http.server
import io
import json
import os
import pathlib
import platform
import subprocess
import tarfile
import tempfile
import threading
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parent.parent.parent / "demo/prebuilt.py"
ARCH = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]
ENVTEST = ("etcd", "kube-apiserver", "kubectl")
SCHEDULER = f"/release/v1.37.3/bin/linux/{ARCH}/kube-scheduler"


def archive(version: str) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as tar:
        for name in ENVTEST:
            member = tarfile.TarInfo(f"controller-tools/envtest/{name}")
            member.size = len(version)
            tar.addfile(member, io.BytesIO(version.encode()))
    return packed.getvalue()


class Prebuilt(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.files = files = {SCHEDULER: b"release", SCHEDULER + ".sha256": hashlib.sha256(b"release").hexdigest().encode()}
        self.asked = asked = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                asked.append(self.path)
                self.send_response(200 if self.path in files else 404)
                self.end_headers()
                self.wfile.write(files.get(self.path, b""))

            def log_message(self, *_: object) -> None:
                pass

        self.server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, args=(0.01,)).start()
        self.addCleanup(self.stop_server)
        self.url = f"http://127.0.0.1:{self.server.server_port}"
        releases = {}
        for version in ("1.36.20", "1.37.2", "1.37.10", "1.37.11-rc.0", "1.38.0"):
            content = files[f"/{version}"] = archive(version)
            releases[f"v{version}"] = {
                f"envtest-v{version}-darwin-{ARCH}.tar.gz": {"hash": "", "selfLink": f"{self.url}/darwin"},
                f"envtest-v{version}-linux-{ARCH}.tar.gz": {"hash": hashlib.sha512(content).hexdigest(), "selfLink": f"{self.url}/{version}"}}
        files["/index"] = json.dumps({"releases": releases}).encode()

    def stop_server(self) -> None:
        self.server.shutdown()
        self.server.server_close()

    def collect(self, *names: str, **more: str) -> dict[str, str]:
        """{name: content} of the programs in the folder that the script prints."""
        env = {"PATH": os.environ["PATH"], "HOME": str(self.folder), "ENVTEST_INDEX_URL": f"{self.url}/index",
               "KUBERNETES_RELEASE_URL": f"{self.url}/release", **more}
        done = subprocess.run([SCRIPT, "1.37.3", self.folder / "cache", *names], env=env, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.said = done.stderr
        return {p.name: p.read_text() for p in pathlib.Path(done.stdout.strip()).iterdir() if os.access(p, os.X_OK)}

    def put(self, folder: str, text: str, *names: str) -> str:
        (self.folder / folder).mkdir(parents=True)
        for name in names:
            (self.folder / folder / name).write_text(text)
            (self.folder / folder / name).chmod(0o555)
        return str(self.folder / folder)

    def test_downloads_the_newest_patch_release_once(self) -> None:
        for _ in range(2):
            self.assertEqual(self.collect(*ENVTEST, "kube-scheduler"), dict.fromkeys(ENVTEST, "1.37.10") | {"kube-scheduler": "release"})
            self.assertEqual(self.asked, ["/index", "/1.37.10", SCHEDULER + ".sha256", SCHEDULER])

    def test_what_is_on_the_machine_comes_first(self) -> None:
        self.put(f".local/share/kubebuilder-envtest/k8s/1.37.0-linux-{ARCH}", "store", *ENVTEST)
        self.put(f".local/share/kubebuilder-envtest/k8s/1.38.0-linux-{ARCH}", "too new", *ENVTEST)
        found = self.collect(*ENVTEST, KUBEBUILDER_ASSETS=self.put("mine", "given", "etcd"))
        self.assertEqual(found, {"etcd": "given", "kube-apiserver": "store", "kubectl": "store"})
        self.assertEqual(self.asked, [])

    def test_asks_no_server_if_nothing_is_wanted_or_downloads_are_off(self) -> None:
        self.assertEqual((self.collect(), self.collect(*ENVTEST, STOWAGE_DOWNLOAD="no"), self.asked), ({}, {}, []))

    def test_a_wrong_checksum_is_refused(self) -> None:
        self.files |= {"/1.37.10": archive("other"), SCHEDULER: b"relea"}
        self.assertEqual(self.collect(*ENVTEST, "kube-scheduler"), {})
        self.assertEqual(self.said.count("does not have the published checksum"), 2)

    def test_a_broken_index_leaves_the_other_programs(self) -> None:
        for index in (b"", b"<html>Sign in</html>", b"releases: [", b"releases: {}", b"releases: {v1.37.0: {a: 1}}", b"\xff\x00"):
            with self.subTest(index):
                self.files["/index"] = index
                self.assertEqual(self.collect("etcd", "kube-scheduler"), {"kube-scheduler": "release"})
                self.assertIn("to be built from source: etcd.", self.said)

    def test_without_a_server_all_is_built(self) -> None:
        self.stop_server()
        self.assertEqual(self.collect("etcd", "kube-scheduler"), {})
        self.assertIn("to be built from source: etcd, kube-scheduler.", self.said)


if __name__ == "__main__":
    unittest.main(verbosity=2)
