"""A registry in memory that hands out bearer tokens, as ghcr.io does. A test chooses how it answers for a package that it has never seen."""

import base64
import collections
import hashlib
import http.server
import json
import pathlib
import re
import ssl
import threading
import urllib.parse

import registry

LOGIN = "Basic " + base64.b64encode(f"{registry.USER}:{registry.PASSWORD}".encode()).decode()


def error(code: str, message: str) -> bytes:
    return json.dumps({"errors": [{"code": code, "message": message}]}).encode()


UNKNOWN = error("MANIFEST_UNKNOWN", "manifest unknown")


class ScriptedRegistry(http.server.ThreadingHTTPServer):
    def __init__(self, folder: pathlib.Path) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.host = f"127.0.0.1:{self.server_port}"
        # The request that is refused for an unknown package ("token" or "manifests"), the status and the body.
        self.refusal = ("manifests", 404, UNKNOWN)
        # For each package, the media type and the content of its blobs and manifests, by digest or tag.
        self.packages = collections.defaultdict(dict)
        self.uploads = collections.defaultdict(bytes)
        self.writes = 0
        registry.write_certificate(folder)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(folder / "tls.crt", folder / "tls.key")
        self.socket = context.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Handler(http.server.BaseHTTPRequestHandler):
    server: ScriptedRegistry

    def answer(self, status: int, body: bytes = b"", headers: dict[str, str] | None = None) -> None:
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", "Content-Length": len(body), **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def serve(self) -> None:
        url = urllib.parse.urlsplit(self.path)
        query = dict(urllib.parse.parse_qsl(url.query))
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if url.path == "/token":
            self.give_token(query.get("scope", ""))
        elif self.headers["Authorization"] != "Bearer granted":
            challenge = f'Bearer realm="https://{self.server.host}/token",service="test"'
            self.answer(401, error("UNAUTHORIZED", "authentication required"), {"WWW-Authenticate": challenge})
        elif not (found := re.fullmatch(r"/v2/(.+)/(manifests|blobs)/(.*)", url.path)):
            self.answer(200, b"{}")
        elif self.command in ("GET", "HEAD"):
            self.read(*found.groups())
        else:
            self.write(found[1], query.get("digest", found[3]), body)

    do_GET = do_HEAD = do_POST = do_PATCH = do_PUT = serve

    def refuses(self, request: str, package: str) -> bool:
        refused, status, body = self.server.refusal
        # helm push reads before it writes, so it cannot create a chart in a registry that denies that read.
        if request != refused or package in self.server.packages or self.headers["User-Agent"].startswith("Helm"):
            return False
        self.answer(status, body)
        return True

    def give_token(self, scope: str) -> None:
        reads = re.fullmatch(r"repository:(.+):pull", scope)
        if self.headers["Authorization"] != LOGIN:
            self.answer(403, error("DENIED", "denied"))
        elif not (reads and self.refuses("token", reads[1])):
            self.answer(200, b'{"token": "granted"}')

    def read(self, package: str, kind: str, name: str) -> None:
        if stored := self.server.packages.get(package, {}).get(name):
            self.answer(200, stored[1], {"Content-Type": stored[0], "Docker-Content-Digest": digest_of(stored[1])})
        elif not self.refuses(kind, package):
            self.answer(404, UNKNOWN)

    def write(self, package: str, name: str, body: bytes) -> None:
        self.server.writes += 1
        path = self.path.partition("?")[0]
        if self.command == "POST":
            self.server.packages.setdefault(package, {})
            self.answer(202, headers={"Location": f"{path}{self.server.writes}"})
        elif self.command == "PATCH":
            self.server.uploads[path] += body
            self.answer(202, headers={"Location": path})
        else:
            content = self.server.uploads.pop(path, b"") + body
            for key in (name, digest_of(content)):
                self.server.packages[package][key] = (self.headers["Content-Type"], content)
            self.answer(201, headers={"Docker-Content-Digest": digest_of(content)})

    def log_message(self, *_: object) -> None:
        pass


def digest_of(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"
