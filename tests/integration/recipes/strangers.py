"""What a client without credentials can do at the ports of a group's members."""

import contextlib
import http.client
import socket
import ssl
import struct
import subprocess
import tempfile
from collections.abc import Callable

import databases
import network
from api_server import wait_for
from clients import CLIENTS, Etcd, Valkey, Zookeeper, kazoo, pg8000, valkey
from workloads import PATIENCE, Group

TIMEOUT = 60
REFUSALS = (
    OSError,
    http.client.HTTPException,
    kazoo.exceptions.KazooException,
    pg8000.exceptions.Error,
    valkey.ConnectionError,  # This includes a missing password.
)
Attempt = Callable[[str], object]  # Takes a member's address. A refusal is an exception or a false value.


def without_certificate() -> ssl.SSLContext:
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def reading(connect: Callable[[str], object]) -> Attempt:
    def attempt(address: str) -> bool:
        with contextlib.closing(connect(address)) as client:
            client.prepare()
            client.read(replica=True)
        return True

    return attempt


def requesting(port: int, method: str, path: str, body: str | None = None, tls: bool = False) -> Attempt:
    def attempt(address: str) -> bool:
        options = {"context": without_certificate()} if tls else {}
        kind = http.client.HTTPSConnection if tls else http.client.HTTPConnection
        with contextlib.closing(kind(address, port, timeout=TIMEOUT, **options)) as line:
            line.request(method, path, body)
            return line.getresponse().status not in (400, 401, 403, 404)

    return attempt


def pinging(port: int) -> Attempt:
    def attempt(address: str) -> bool:
        with contextlib.closing(valkey.Valkey(address, port, socket_timeout=TIMEOUT)) as client:
            return client.ping()

    return attempt


def with_any_digest(address: str) -> Zookeeper:
    client = Zookeeper(address, TIMEOUT)
    client.line.add_auth("digest", "client:guess")
    return client


def follow_zookeeper(address: str) -> bool:
    """Sends a follower's first packet, FOLLOWERINFO. A leader that answers with LEADERINFO would then send all data."""
    with socket.create_connection((address, 2888), TIMEOUT) as line:
        line.sendall(struct.pack(">iqiqiqi", 11, 0, 20, 250, 0x10000, 0, -1))
        return line.recv(4) == struct.pack(">i", 17)


def join_valkey_cluster(address: str) -> bool:
    """An ordinary server tries to meet the member. It gives up after its node timeout."""
    with contextlib.ExitStack() as stack:
        flags = f"--bind {network.GATEWAY} --protected-mode no --cluster-enabled yes --cluster-node-timeout 3000"
        server = subprocess.Popen(
            [databases.provide("valkey") / "bin/valkey-server", *flags.split()],
            cwd=stack.enter_context(tempfile.TemporaryDirectory()),
            stdout=subprocess.DEVNULL,
        )
        stack.enter_context(server)
        stack.callback(server.kill)
        client = stack.enter_context(contextlib.closing(Valkey(network.GATEWAY, TIMEOUT, "")))
        wait_for("the server listens", lambda: succeeds(pinging(6379), network.GATEWAY), PATIENCE)
        client.call("CLUSTER", "MEET", address, 6379)
        wait_for("the handshake ends", lambda: b"handshake" not in client.call("CLUSTER", "NODES"), PATIENCE)
        return address.encode() in client.call("CLUSTER", "NODES")


ATTEMPTS: dict[str, dict[str, Attempt]] = {
    "etcd": {
        "client": reading(lambda address: Etcd(address, TIMEOUT)),
        "client with TLS": reading(lambda address: Etcd(address, TIMEOUT, tls=without_certificate())),
        "peer": requesting(2380, "GET", "/members"),
        "peer with TLS": requesting(2380, "GET", "/members", tls=True),
        "metrics": requesting(2381, "POST", "/v3/kv/range", '{"key": "bg=="}'),
        "agent": requesting(7070, "GET", "/v1/role", tls=True),
    },
    "zookeeper": {
        "client": reading(lambda address: Zookeeper(address, TIMEOUT)),
        "client with any digest": reading(with_any_digest),
        "client with a wrong password": reading(lambda address: Zookeeper(address, TIMEOUT, "guess")),
        "follower": follow_zookeeper,
        "admin server": requesting(8080, "GET", "/commands/dump"),
    },
    "postgresql": {
        "client": reading(lambda address: CLIENTS["postgresql"](address, TIMEOUT, "guess")),
        "Patroni": requesting(8008, "POST", "/reload"),
    },
    "valkey": {"client": pinging(6379), "Sentinel": pinging(26379)},
    "valkey-cluster": {"client": pinging(6379), "bus": join_valkey_cluster},
    "primary-replica": {
        "reader": requesting(7070, "GET", "/log"),
        "writer": requesting(7070, "POST", "/append", "hello"),
        "replica": requesting(7070, "POST", "/replicate", "{}"),
    },
}


def succeeds(attempt: Attempt, address: str) -> bool:
    try:
        return bool(attempt(address))
    except TimeoutError:
        raise  # Silence is no refusal.
    except REFUSALS:
        return False


def ways_in(group: Group) -> set[str]:
    """Tries the leader, because only it listens on all ports."""
    address = group.members()[0]["status"]["podIP"]
    return {name for name, attempt in ATTEMPTS[group.system].items() if succeeds(attempt, address)}
