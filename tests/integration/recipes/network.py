"""The test's own network namespace. It routes between the pods, so it can drop their packets and record who calls whom."""

import contextlib
import ctypes
import functools
import itertools
import json
import os
import pathlib
import shutil
from collections.abc import Iterable, Iterator

from api_server import run

GATEWAY = "10.0.0.1"
AGENT_PORT = 7070
CLONE_NEWUSER, CLONE_NEWNET = 0x10000000, 0x40000000
TABLES = itertools.count()
CONTACTS = """table ip contacts {
  set pairs { type ipv4_addr . ipv4_addr; flags dynamic; size 65535; }
  chain record { type filter hook forward priority 0; tcp flags == syn add @pairs { ip saddr . ip daddr }; }
}"""


@functools.cache
def isolate() -> None:
    """Moves this process into a new network namespace. Call it after all downloads, and before any thread starts."""
    os.environ["PATH"] += ":/usr/sbin"
    if not shutil.which("ip") or not shutil.which("nft"):
        raise SystemExit("error: this test needs ip and nft. Run: sudo apt-get install iproute2 nftables")
    user, group = os.geteuid(), os.getegid()
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET | (CLONE_NEWUSER if user else 0)):
        raise SystemExit(f"error: cannot create a network namespace: {os.strerror(ctypes.get_errno())}")
    if user:
        for name, text in (("setgroups", "deny"), ("uid_map", f"0 {user} 1"), ("gid_map", f"0 {group} 1")):
            pathlib.Path("/proc/self", name).write_text(text)
    pathlib.Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    run("ip", "link", "set", "lo", "up")
    run("ip", "address", "add", GATEWAY, "dev", "lo")
    # An address without a pod refuses connections.
    run("ip", "route", "add", "local", "10.128.0.0/9", "dev", "lo", "table", "main")
    run("nft", CONTACTS)


def contacts() -> list[list[str]]:
    """The source and destination addresses of all connections that one pod has tried to open to another."""
    listed = json.loads(run("nft", "--json", "list", "set", "ip", "contacts", "pairs"))["nftables"][-1]["set"]
    return [element["concat"] for element in listed.get("elem", [])]


def subnets(pods: Iterable[dict]) -> str:
    """Rules name the subnets of nodes, so that a recreated pod does not escape them."""
    return "{ " + ", ".join({pod["status"]["podIP"].rsplit(".", 2)[0] + ".0.0/16" for pod in pods}) + " }"


@contextlib.contextmanager
def filtering(hook: str, rules: str, sets: str = "") -> Iterator[None]:
    table = f"filter{next(TABLES)}"
    run("nft", f"table ip {table} {{ {sets} chain rules {{ type filter hook {hook} priority 0; {rules}}}; }}")
    try:
        yield
    finally:
        run("nft", "delete", "table", "ip", table)


def dropping(hook: str, *matches: str) -> contextlib.AbstractContextManager[None]:
    return filtering(hook, "".join(f"{match} drop; " for match in matches))


def opening_late(port: int, milliseconds: int) -> contextlib.AbstractContextManager[None]:
    """Each pod refuses connections to the port for this long after another pod has first tried to connect."""
    attempt = f"tcp dport {port} tcp flags == syn ip daddr"
    return filtering(
        "forward",
        f"{attempt} != @tried add @tried {{ ip daddr }} add @closed {{ ip daddr }}; "
        f"{attempt} @closed reject with tcp reset; ",
        "set tried { type ipv4_addr; flags dynamic; }; "
        f"set closed {{ type ipv4_addr; flags dynamic; timeout {milliseconds}ms; }};",
    )


def cut(*sides: list[dict]) -> contextlib.AbstractContextManager[None]:
    """Drops all packets between the nodes of these lists of pods. Clients and the control plane still reach every pod."""
    pairs = itertools.permutations(sides, 2)
    return dropping("forward", *(f"ip saddr {subnets(one)} ip daddr {subnets(other)}" for one, other in pairs))


def cut_off(pods: list[dict]) -> contextlib.AbstractContextManager[None]:
    """Like cut(), between the nodes of these pods and all other nodes."""
    return dropping("forward", f"ip saddr {subnets(pods)}", f"ip daddr {subnets(pods)}")


def cut_from_control_plane(pods: list[dict], api_port: int) -> contextlib.AbstractContextManager[None]:
    source = f"ip saddr {subnets(pods)}"
    return dropping("input", f"{source} tcp dport {api_port}", f"{source} tcp sport {AGENT_PORT}")
