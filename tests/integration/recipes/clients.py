"""For each system a connection that writes a number durably, and reads all numbers back. Failures are exceptions.

Valkey and PostgreSQL refuse to read from a replica, which may lag, unless the caller allows it.
"""

import base64
import http.client
import json
import logging
import ssl
import sys
from collections.abc import Callable

import databases

sys.path.insert(0, str(databases.provide("clients") / "modules"))
import kazoo.client
import pg8000.native
import valkey

PASSWORD = "0123456789abcdef"
logging.getLogger("kazoo").setLevel(logging.CRITICAL + 1)
# kazoo does not know ZooKeeper's error SESSIONCLOSEDREQUIRESASLAUTH, and would hang.
kazoo.exceptions.EXCEPTIONS[-124] = kazoo.exceptions.AuthFailedError


class Etcd:
    def __init__(self, address: str, timeout: float, _password: str = "", tls: ssl.SSLContext | None = None) -> None:
        if tls:
            self.line = http.client.HTTPSConnection(address, 2379, timeout=timeout, context=tls)
        else:
            self.line = http.client.HTTPConnection(address, 2379, timeout=timeout)

    def call(self, verb: str, **fields: str) -> dict:
        body = {name: base64.b64encode(text.encode()).decode() for name, text in fields.items()}
        self.line.request("POST", f"/v3/kv/{verb}", json.dumps(body).encode())
        answer = self.line.getresponse()
        if answer.status != 200:
            raise OSError(answer.read())
        return json.loads(answer.read())

    def prepare(self) -> None:
        pass

    def write(self, number: int) -> None:
        self.call("put", key=f"n{number}", value="x")

    def read(self, replica: bool = False) -> set[int]:
        return {
            int(base64.b64decode(pair["key"])[1:]) for pair in self.call("range", key="n", range_end="o").get("kvs", [])
        }

    def close(self) -> None:
        self.line.close()


class Valkey:
    def __init__(
        self, address: str, timeout: float, password: str = PASSWORD, members: Callable[[], int] = lambda: 3
    ) -> None:
        self.members = members
        self.line = valkey.Connection(
            host=address, password=password, socket_timeout=timeout, socket_connect_timeout=timeout
        )

    def call(self, *words: object) -> object:
        self.line.send_command(*words)
        return self.line.read_response()

    def prepare(self) -> None:
        pass

    def write(self, number: int) -> None:
        self.call("SADD", "numbers", number)
        needed = self.members() // 2
        if self.call("WAIT", needed, 500) < needed:
            raise OSError("too few replicas have the write")

    def read(self, replica: bool = False) -> set[int]:
        if not replica and self.call("ROLE")[0] != b"master":
            raise OSError("not the primary")
        return {int(number) for number in self.call("SMEMBERS", "numbers")}

    def close(self) -> None:
        self.line.disconnect()


class Postgresql:
    def __init__(self, address: str, timeout: float, password: str = PASSWORD) -> None:
        self.line = pg8000.native.Connection(
            "postgres", host=address, password=password, timeout=timeout, ssl_context=False
        )

    def prepare(self) -> None:
        self.line.run("CREATE TABLE IF NOT EXISTS numbers (number integer)")

    def write(self, number: int) -> None:
        self.line.run(f"INSERT INTO numbers VALUES ({number})")

    def read(self, replica: bool = False) -> set[int]:
        if not replica and self.line.run("SELECT pg_is_in_recovery()")[0][0]:
            raise OSError("not the primary")
        return {row[0] for row in self.line.run("SELECT number FROM numbers")}

    def close(self) -> None:
        self.line.close()


def zookeeper_login(password: str) -> dict[str, str] | None:
    return {"mechanism": "DIGEST-MD5", "username": "client", "password": password} if password else None


class Zookeeper:
    def __init__(self, address: str, timeout: float, password: str = "") -> None:
        self.timeout = timeout
        self.line = kazoo.client.KazooClient(
            f"[{address}]:2181" if ":" in address else f"{address}:2181",
            connection_retry={"max_tries": 0},
            sasl_options=zookeeper_login(password),
        )
        self.line.start(timeout)

    def prepare(self) -> None:
        self.line.ensure_path("/numbers")

    def write(self, number: int) -> None:
        self.line.create_async(f"/numbers/{number}").get(timeout=self.timeout)

    def read(self, replica: bool = False) -> set[int]:
        self.line.sync("/numbers")
        return {int(name) for name in self.line.get_children("/numbers")}

    def close(self) -> None:
        self.line.stop()
        self.line.close()


CLIENTS = {"etcd": Etcd, "valkey": Valkey, "postgresql": Postgresql, "zookeeper": Zookeeper}
