"""An operator that keeps a server outside the store for a custom resource, and removes it in its finalizer."""

import threading

from live_cluster import wait

FINALIZER = "example.test/drop"


class DatabaseOperator:
    def __init__(self, client, collection, name):
        self.client, self.collection, self.name = client, collection, name
        self.path = f"{collection}/{name}"
        # Each has the UID of its database.
        self.servers = set()
        self.is_stalled = False
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.work)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.thread.join()

    def create(self):
        metadata = {"name": self.name, "finalizers": [FINALIZER]}
        database = self.client.create(self.collection, {"apiVersion": "example.test/v1", "kind": "Database", "metadata": metadata})
        wait(lambda: database["metadata"]["uid"] in self.servers, "the server")
        return database

    def work(self):
        while not self.stopping.wait(0.1):
            code, database = self.client.call("GET", self.path)
            if code == 200 and not self.is_stalled:
                self.reconcile(database)

    def reconcile(self, database):
        metadata = database["metadata"]
        if "deletionTimestamp" not in metadata:
            self.servers.add(metadata["uid"])
        elif FINALIZER in metadata["finalizers"]:
            self.servers.discard(metadata["uid"])
            metadata["finalizers"].remove(FINALIZER)
            # After a conflict, the next round tries again.
            self.client.call("PUT", self.path, database)
