#!/usr/bin/env python3
"""Pastes the blocks of the examples' pages into a shell that goes on after an error, beside other people's objects.

tests/integration/recipes/pages_test.py BUILD [-k WORD]...
"""

import contextlib
import pathlib
import re
import secrets
import sys
import unittest

sys.path[1:1] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("integration", "tools")]
import manifests
import pages
from api_server import wait_for
from clients import Valkey, pg8000
from cluster import Object
from pages import START, Reader, state
from strangers import ways_in
from workloads import PATIENCE, ROLE, Group, open_cluster

BUILD = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
SYSTEMS = ["etcd", "postgresql", "valkey", "zookeeper"]
PYTHON = {"docker.io/library/python:3.13-slim": ["/usr/bin/python3"]}
ANOTHER = "Create another group"


def bystanders() -> list[Object]:
    """Objects with the names that the manual uses. No pods run for them."""
    names = ["web", "shop", "db", "log", "log-member", "valkey-cluster", *SYSTEMS]
    template = {
        "metadata": {"labels": {"app": "a"}},
        "spec": {"containers": [{"name": "a", "image": "example.test/a"}]},
    }
    workload = {"replicas": 0, "selector": {"matchLabels": {"app": "a"}}, "template": template}
    return [
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": workload},
        {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "shop"}, "spec": workload},
        *(
            {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, "data": {"mine": "bWluZQ=="}}
            for kind in ("ConfigMap", "Secret")
            for name in names
        ),
    ]


class Pages(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = open_cluster(cls.enterClassContext(contextlib.ExitStack()), BUILD, systems=SYSTEMS)
        cls.cluster.pool_size = 6
        cls.cluster.start_nodes(["any"], manifests.images(SYSTEMS, BUILD, cls.cluster.folder) | PYTHON)
        cls.cluster.apply("default", bystanders())

    def setUp(self) -> None:
        self.reader = self.enterContext(Reader(self.cluster))
        self.keep("default")

    def keep(self, namespace: str, prefix: str = "") -> None:
        """These objects must be unchanged at the end of the test."""
        before = state(self.cluster, namespace, prefix)
        self.addCleanup(lambda: self.assertEqual(state(self.cluster, namespace, prefix), before))

    def check_group(self, system: str, name: str, namespace: str) -> Group:
        """The group has its NetworkPolicy, and refuses strangers although the simulated nodes ignore that."""
        group = Group(self.cluster, system, name, namespace, tls=system == "etcd")
        if system in ("primary-replica", "valkey-cluster"):
            group.leader_role = "primary"
        if system != "etcd":
            group.password = group.secret(name)["client-password" if system == "zookeeper" else "password"]
        if system in ("postgresql", "valkey"):
            group.selector = {ROLE: "primary"}
        policy = self.cluster.get(f"/apis/networking.k8s.io/v1/namespaces/{namespace}/networkpolicies/{name}")
        self.assertEqual(policy["spec"]["podSelector"]["matchLabels"], group.labels)
        self.assertEqual(ways_in(group), set())
        return group

    def start(self, page: pathlib.Path, name: str = "", namespace: str = "") -> Group:
        """Pasting the first block again must change nothing, because the namespace may now be somebody's own."""
        system = page.parent.name
        name, namespace = name or system, namespace or system
        self.addCleanup(self.cluster.kubectl, "delete", "statefulgroups", "--all", "--namespace", namespace)
        self.reader.follow(page, START)
        group = self.check_group(system, name, namespace)
        pasted = self.reader.stumble(page, START)
        self.assertEqual(pasted.commands, [f"kubectl create namespace {namespace}"])
        return group

    def add_second_group(self, page: pathlib.Path, first: Group) -> Group:
        """Its name is taken in the namespace default, and in its own one after the first call."""
        before = state(self.cluster, first.namespace, first.name)
        self.reader.follow(page, ANOTHER, NS=first.namespace, GROUP="db")
        second = self.check_group(first.system, "db", first.namespace)
        self.assertEqual(state(self.cluster, first.namespace, first.name), before)
        self.keep(first.namespace, "db")
        self.reader.stumble(page, ANOTHER)
        self.reader.stumble(page, ANOTHER, NS="default")
        return second

    def write(self, group: Group, number: int) -> None:
        group.writer.until_it_works(lambda client: (client.prepare(), client.write(number)))

    def start_two(self, page: pathlib.Path) -> Group:
        """Each of the two groups must have only its own data at the end."""
        first = self.start(page)
        for number, group in enumerate([first, self.add_second_group(page, first)]):
            self.write(group, number)
            self.addCleanup(lambda group=group, number=number: self.assertEqual(group.writer.read(), {number}))
        return first

    def test_only_a_section_that_says_so_deletes_data(self) -> None:
        deletion = re.compile(r"kubectl delete (?!pod )|\brm ")
        for page in manifests.EXAMPLES.glob("*/README.md"):
            for section in page.read_text().split("\n## "):
                commands = "".join(re.findall(r"^```sh\n(.*?)^```", section, re.DOTALL | re.MULTILINE))
                self.assertTrue(section.startswith("Remove the example") or not deletion.search(commands), page)

    def test_etcd(self) -> None:
        self.assertEqual(pages.blocks(pages.ETCD_TLS_PAGE, START), pages.blocks(pages.ETCD_PAGE, START))
        group = self.start_two(pages.ETCD_PAGE)
        page, heading = pages.ETCD_TLS_PAGE, "Renew the certificate"
        authority, certificate = group.secret("etcd-ca"), group.secret("etcd-tls")
        for failing in ("get secret etcd-ca", "get secret etcd-tls", "create secret generic"):
            self.reader.stumble(page, heading, failing)
            self.assertEqual((group.secret("etcd-ca"), group.secret("etcd-tls")), (authority, certificate))
        self.reader.follow(page, heading)
        renewed = group.secret("etcd-tls")
        self.assertEqual(group.secret("etcd-ca"), authority)
        text = self.cluster.shell('openssl x509 -noout -text <<< "$PEM"', PEM=renewed["tls.crt"])
        self.assertIn("etcd-3-client.etcd.svc", text)
        self.assertGreaterEqual(self.expiry(certificate["tls.crt"]), self.expiry(authority["tls.crt"]))
        # Without its CA, a running group must not get a certificate of another one.
        self.cluster.kubectl("delete", "secret", "etcd-ca", "--namespace", "etcd")
        self.assertIn("Store that CA first", self.reader.stumble(page, heading).output)
        self.assertEqual(group.secret("etcd-tls"), renewed)

    def expiry(self, certificate: str) -> int:
        script = 'date +%s -d "$(openssl x509 -noout -enddate <<< "$PEM" | cut -d= -f2)"'
        return int(self.cluster.shell(script, PEM=certificate))

    def test_zookeeper(self) -> None:
        self.start_two(pages.ZOOKEEPER_PAGE)
        self.assertIn("[numbers, zookeeper]", self.reader.follow(pages.ZOOKEEPER_PAGE, START, 1))

    def test_valkey(self) -> None:
        self.start_two(pages.VALKEY_PAGE)
        self.assertIn("OK", self.reader.follow(pages.VALKEY_PAGE, START, 1))

    def test_postgresql(self) -> None:
        page, heading = pages.POSTGRESQL_PAGE, "Change the password"
        group = self.start_two(page)
        self.assertIn("Leader", self.reader.follow(page, START, 1))
        address, password = group.members()[0]["status"]["podIP"], group.secret("postgresql-app")["password"]
        with pg8000.native.Connection("app", host=address, password=password, ssl_context=False) as client:
            client.run("CREATE TABLE orders (id integer)")
            with self.assertRaisesRegex(pg8000.exceptions.DatabaseError, "permission denied"):
                client.run("SELECT pg_read_file('/var/run/secrets/kubernetes.io/serviceaccount/token')")
        old, new = group.password, f"it's \\{secrets.token_hex(8)}"
        self.reader.secrets.add(new)
        self.reader.stumble(page, heading, NEW="")
        for failing in ("get pod -n", "get pod/", "exec"):
            self.reader.stumble(page, heading, failing, NEW=new)
        self.assertEqual((group.secret("postgresql")["password"], group.writer.read()), (old, {0}))
        self.reader.stumble(page, heading, "create secret")
        self.reader.follow(page, heading)
        group.password = group.secret("postgresql")["password"]
        self.assertEqual(group.password, new)
        with self.assertRaisesRegex(pg8000.exceptions.DatabaseError, "password"):
            pg8000.native.Connection("postgres", host=group.members()[0]["status"]["podIP"], password=old)
        self.assertNotIn(new, "".join(log.read_text() for log in self.cluster.folder.glob("nodes/logs/postgresql_*")))

    def test_valkey_cluster(self) -> None:
        page = pages.VALKEY_CLUSTER_PAGE
        group = self.start(page)
        self.assertIn("OK", self.reader.follow(page, START, 1))
        self.add_second_group(page, group)
        self.reader.follow(page, "Add or remove a shard")
        with contextlib.closing(Valkey(group.pods()[0]["status"]["podIP"], 60, group.password)) as client:
            wait_for("four shards have slots", lambda: b"cluster_size:4" in client.call("CLUSTER", "INFO"), PATIENCE)
        self.assertNotIn("OK", self.reader.follow(page, START, 1))  # The key has kept its value.

    def test_primary_replica(self) -> None:
        page, heading = pages.LOG_PAGE, "Remove the example"
        self.reader.stumble(page, START, "create namespace")
        self.assertNotIn("kubectl delete", "".join(self.reader.stumble(page, heading).commands))
        # The example must neither bind nor delete a ClusterRole that somebody else has given this name.
        self.cluster.kubectl("create", "clusterrole", "replicated-log", "--verb=get", "--resource=pods")
        self.reader.stumble(page, START)
        self.assertNotIn("kubectl delete", "".join(self.reader.stumble(page, heading).commands))
        self.cluster.kubectl("delete", "clusterrole,namespace", "replicated-log")
        self.start(page, "log", "replicated-log")
        self.assertIn("hello", self.reader.follow(page, START, 1))
        self.reader.follow(page, heading)
        self.assertNotIn("replicated-log", self.cluster.kubectl("get", "namespaces,clusterroles,clusterrolebindings"))


if __name__ == "__main__":
    unittest.main()
