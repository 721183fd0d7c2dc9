"""Runs the tests of a file on one WebhookCluster."""

import contextlib
import pathlib
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor

from node_pool import NodePool
from webhook_cluster import WebhookCluster


class WebhookCase(unittest.TestCase):
    cluster = None
    # Tests that leave the schedulers and the release alone can run at the same time.
    concurrent = False

    def setUp(self):
        self.pools = []

    def pool(self, **options):
        self.pools.append(NodePool(self.cluster, **options))
        return self.pools[-1]

    def single_replica(self, pool=None, **preparation):
        """Returns a pool that is ready for a drain, and the only pod of its Deployment `web`."""
        pool = pool or self.pool()
        pool.deploy("web")
        pool.prepare_drain(**preparation)
        return pool, pool.pods("web")[0]

    def run(self, result):
        super().run(result)
        for pool in self.pools:
            if any(test is self for test, _ in result.failures + result.errors):
                print(f"\n{self.id()}\n{pool.describe()}")
            pool.close()


class ConcurrentSuite(unittest.TestSuite):
    def run(self, result):
        with ThreadPoolExecutor(8) as threads:
            list(threads.map(lambda test: test(result), self))
        return result


class Loader(unittest.TestLoader):
    def loadTestsFromTestCase(self, case):
        tests = super().loadTestsFromTestCase(case)
        return ConcurrentSuite(tests) if case.concurrent else tests


def main(**config):
    """The arguments are fields of the scheduler's configuration."""
    build = pathlib.Path(sys.argv.pop(1) if len(sys.argv) > 1 else "build/dev").resolve()
    with contextlib.closing(WebhookCluster(build)) as cluster:
        cluster.start(config)
        WebhookCase.cluster = cluster
        if not unittest.main(testLoader=Loader(), exit=False).result.wasSuccessful():
            cluster.print_state()
            print(f"{cluster.timeouts()} calls of the webhook timed out, and the API server allowed their evictions")
            sys.exit(1)
