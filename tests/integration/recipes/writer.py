"""A client that writes a new number every 10 ms, and remembers which ones were acknowledged."""

import contextlib
import itertools
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from api_server import wait_for

PERIOD = 0.01
TIMEOUT = 1  # seconds until a write counts as failed
PATIENCE = 300
NUMBERS = itertools.count()  # several clients may write to one system


class Pause(NamedTuple):
    seconds: float
    end: float  # since the epoch, to compare with logs
    errors: list[str]  # each with the time since the pause began, without repetitions


class Writer:
    """Keeps its connection until a write fails. Then it connects to the next of the current addresses."""

    keeps_connection = False  # For clients that decide themselves when to reconnect.

    def __init__(
        self,
        client: Callable[[str, float], Any],
        addresses: Callable[[], list[str]],
        period: float = PERIOD,
        timeout: float = TIMEOUT,
    ) -> None:
        self.client, self.addresses, self.period, self.timeout = client, addresses, period, timeout
        self.numbers, self.turns = NUMBERS, itertools.count()
        self.acknowledged: list[int] = []
        self.failed = 0
        self.pauses: list[Pause] = []  # before each acknowledged write
        self.error = ""
        self.last = time.monotonic()  # of the last acknowledged write

    def connect(self, timeout: float) -> Any:
        if not (addresses := sorted(self.addresses())):
            raise OSError("the Service has no endpoint")
        return self.client(addresses[next(self.turns) % len(addresses)], timeout)

    def until_it_works(self, action: Callable[[Any], Any]) -> Any:
        def attempt() -> list[Any]:
            try:
                with contextlib.closing(self.connect(60)) as connection:
                    return [action(connection)]
            except Exception as error:  # noqa: BLE001 - each client has its own
                self.error = repr(error)
                return []

        try:
            return wait_for("an answer", attempt, PATIENCE, 0.2)[0]
        except AssertionError as error:
            raise AssertionError(f"{error}: {self.error}") from None

    def write(self, stop: threading.Event) -> None:
        connection, self.last, errors = None, time.monotonic(), []
        while not stop.is_set():
            began, number = time.monotonic(), next(self.numbers)
            try:
                connection = connection or self.connect(self.timeout)
                connection.write(number)
                self.acknowledged.append(number)
                self.pauses.append(Pause(time.monotonic() - self.last, time.time(), errors))
                self.last, errors = time.monotonic(), []
            except Exception as error:  # noqa: BLE001 - each client has its own
                self.failed += 1
                if not errors or repr(error) != self.error:
                    errors.append(f"{time.monotonic() - self.last:.1f} s {error!r:.80}")
                self.error = repr(error)
                if not self.keeps_connection:
                    close(connection)
                    connection = None
            stop.wait(began + self.period - time.monotonic())
        close(connection)

    @contextlib.contextmanager
    def writing(self) -> Iterator[None]:
        self.until_it_works(lambda connection: connection.prepare())
        stop = threading.Event()
        thread = threading.Thread(target=self.write, args=[stop], daemon=True)
        thread.start()
        try:
            self.longest_pause()
            yield
        finally:
            stop.set()
            thread.join()

    def longest_pause(self) -> Pause:
        """Since the last call. It waits for one more write, so a pause that still lasts counts in full."""
        before = len(self.pauses)
        wait_for(f"a write ({self.error})", lambda: len(self.pauses) > before, PATIENCE)
        pauses, self.pauses = self.pauses, []
        return max(pauses)

    def silence(self) -> float:
        return time.monotonic() - self.last

    def lost(self) -> list[int]:
        return sorted(set(self.acknowledged) - self.read())

    def read(self) -> set[int]:
        return self.until_it_works(lambda connection: connection.read())

    def read_each(self) -> dict[str, set[int]]:
        """Returns what each endpoint has, because one member can lack writes that the others have."""
        found = {"any endpoint": self.read()}
        for address in self.addresses():
            # A StatefulSet's Service also selects replicas, which refuse this read.
            with contextlib.suppress(Exception), contextlib.closing(self.client(address, 60)) as connection:
                found[address] = connection.read()
        return found


def close(connection: Any) -> None:
    with contextlib.suppress(Exception):  # it may be broken, or None
        connection.close()
