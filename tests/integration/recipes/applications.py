"""Applications that use a Service with a stock client, each in a way that a former leader treats differently."""

import contextlib
import itertools
import re
import threading
from collections.abc import Callable, Iterator
from typing import Any

import stock
from clients import valkey
from valkey_cluster import KEYS
from workloads import Group
from writer import NUMBERS, close

PERIOD = 0.1
TIMEOUT = 5
SCRIPT = "return server.call('incr', KEYS[1])"
CHANNELS = (f"channel-{number}" for number in itertools.count())
Action = Callable[[Any], object]


class Application:
    """Repeats `routine`, and ignores its errors. `proof` succeeds only if the client works as it should."""

    def __init__(self, name: str, connect: Callable[[], Any], routine: Action, proof: Action | None = None) -> None:
        self.name, self.connect, self.routine, self.proof = name, connect, routine, proof or routine
        self.client, self.lock = connect(), threading.Lock()

    def failure(self) -> str:
        """Returns the error of one attempt, if any. After an error the application restarts, so that it counts only once."""
        with self.lock:
            try:
                self.proof(self.client)
            except Exception as error:  # noqa: BLE001 - each client has its own
                close(self.client)
                self.client = self.connect()
                return f"{self.name}: {re.sub(r'[0-9]+', 'N', repr(error)):.120}"
            return ""

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        stop = threading.Event()

        def repeat() -> None:
            while not stop.wait(PERIOD):
                with self.lock, contextlib.suppress(Exception):
                    self.routine(self.client)

        thread = threading.Thread(target=repeat)
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()
            close(self.client)


def write(client: Any) -> None:
    client.write(next(NUMBERS))


def write_then_read(client: valkey.Valkey) -> None:
    try:
        client.incr("counter")
    finally:
        client.get("counter")


def watched_transaction(client: valkey.Valkey) -> None:
    client.transaction(lambda pipeline: (pipeline.multi(), pipeline.incr("watched")), "watched")


def of_valkey(group: Group, address: str) -> list[Application]:
    channel = next(CHANNELS)

    def connect(host: str = address) -> valkey.Valkey:
        return stock.Valkey(host, TIMEOUT, group.password).line

    def primary() -> valkey.Valkey:
        return connect(group.members()[0]["status"]["podIP"])

    def subscribe() -> Any:
        subscription = connect().pubsub()
        subscription.subscribe(channel)
        return subscription

    def publish_to_primary(client: valkey.Valkey) -> None:
        with primary() as other, other.pubsub() as subscription:
            subscription.subscribe(own := next(CHANNELS))
            subscription.get_message(timeout=TIMEOUT)
            assert client.publish(own, "") == 1, "a subscriber on the primary has missed the message"

    def is_subscribed_at_primary(_: object) -> None:
        with primary() as other:
            assert other.publish(channel, "") == 1, "the primary has no subscriber"

    return [
        Application("counter", connect, lambda client: client.incr("counter")),
        Application("write, then read", connect, write_then_read),
        Application("reads until then", connect, lambda client: client.get("counter"), write_then_read),
        Application("script", connect, lambda client: client.eval(SCRIPT, 1, "counter")),
        Application("transaction", connect, watched_transaction),
        Application("blocked", connect, lambda client: client.blpop("jobs", 0.5)),
        Application("publisher", connect, lambda client: client.publish("news", ""), publish_to_primary),
        Application("subscriber", subscribe, lambda client: client.get_message(), is_subscribed_at_primary),
    ]


def of_valkey_cluster(group: Group, address: str) -> list[Application]:
    def connect() -> valkey.ValkeyCluster:
        return valkey.ValkeyCluster(address, password=group.password, socket_timeout=TIMEOUT)

    def write_everywhere(client: valkey.ValkeyCluster) -> None:
        for key in KEYS:
            client.sadd(key, 0)

    return [
        Application("writer", connect, write_everywhere),
        Application("idle until then", connect, lambda _: None, write_everywhere),
        Application("script", connect, lambda client: [client.eval(SCRIPT, 1, f"count-{key}") for key in KEYS]),
    ]


def applications_of(group: Group, address: str) -> list[Application]:
    if group.system == "valkey-cluster":
        return of_valkey_cluster(group, address)

    def connect() -> Any:
        return stock.CLIENTS[group.system](address, TIMEOUT, group.password)

    group.writer.until_it_works(lambda connection: connection.prepare())
    found = [Application("writer", connect, write)]
    if group.system == "postgresql":
        found.append(Application("reads until then", connect, lambda client: client.run("SELECT 1"), write))
    return found + (of_valkey(group, address) if group.system == "valkey" else [])
