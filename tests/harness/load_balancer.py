"""A stand-in for a Service, whose endpoints are ports on loopback."""

import contextlib
import itertools
import select
import socket
import socketserver
import threading


class LoadBalancer(socketserver.ThreadingTCPServer):
    """Passes connections to its `endpoints` in turn. Without an endpoint, it closes them."""

    daemon_threads = True
    request_queue_size = 1024

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.port = self.server_address[1]
        self.endpoints: dict[str, int] = {}
        self.drops_next = threading.Semaphore(0)  # Each release() closes one later connection.
        self._turns = itertools.count()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def finish_request(self, request: socket.socket, client_address: object) -> None:
        if self.drops_next.acquire(blocking=False) or not (ports := list(self.endpoints.values())):
            return
        address = ("127.0.0.1", ports[next(self._turns) % len(ports)])
        with contextlib.suppress(OSError), socket.create_connection(address) as endpoint:
            peers = {request: endpoint, endpoint: request}
            while True:
                for source in select.select(peers, [], [])[0]:
                    if not (data := source.recv(65536)):
                        return
                    peers[source].sendall(data)
