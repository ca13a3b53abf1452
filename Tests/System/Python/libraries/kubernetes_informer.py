"""Caches ConfigMaps with the informer of the package `kubernetes`, and changes them while a server restarts.

Usage: KUBECONFIG=FILE kubernetes_informer.py

Prints a line now and then while it writes. At the first SIGUSR1 it stops writing and checks that the informer saw every
write. At the second one it checks that the cache is still correct, although the server has compacted the missed events.
"""

import logging
import os
import signal
import sys
import time

import urllib3
from kubernetes import client, config, informer
from kubernetes.client.exceptions import ApiException

NAMESPACE = "default"
# How long a server may take to respond again, and the cache to become correct.
PATIENCE_SECONDS = 20

config.load_kube_config()
core = client.CoreV1Api()
# The informer logs each broken connection.
logging.disable()


class View:
    """An informer, and the resource versions of the events that it received."""

    def __init__(self):
        self.versions = []
        self.expired = 0
        self.informer = informer.SharedInformer(core.list_namespaced_config_map, namespace=NAMESPACE)
        for kind in (informer.ADDED, informer.MODIFIED, informer.DELETED):
            self.informer.add_event_handler(kind, lambda thing: self.versions.append(version(thing)))
        self.informer.add_event_handler(informer.ERROR, self.fail)
        self.informer.start()

    def fail(self, error):
        if isinstance(error, ApiException) and error.status == 410:
            self.expired += 1
        else:
            time.sleep(0.05)  # the informer itself retries at once

    def wait(self):
        """Waits until the cache matches a list, and returns the objects' resource versions."""
        end = time.monotonic() + PATIENCE_SECONDS
        while True:
            fresh = contents(core.list_namespaced_config_map(NAMESPACE).items)
            held = contents(self.informer.cache.list())
            if held == fresh:
                return {name: number for name, (number, _) in fresh.items()}
            if time.monotonic() > end:
                sys.exit("the view is %s, and the server has %s" % (held, fresh))
            time.sleep(0.05)


class Writer:
    """Creates, changes and deletes a few objects in turn, and tracks their state."""

    def __init__(self):
        self.written = []
        self.objects = {}
        self.unknown = set()
        self.turn = 0

    def write(self):
        self.turn += 1
        name = "n%d" % (self.turn % 7)
        try:
            if name in self.unknown:
                self.learn(name)
            self.change(name)
        except (urllib3.exceptions.HTTPError, ApiException) as error:
            # A deletion is sent again if its response is lost, and then there is nothing to delete.
            if isinstance(error, ApiException) and error.status < 500 and error.status != 404:
                raise
            self.unknown.add(name)
            time.sleep(0.05)

    def learn(self, name):
        """Determines whether a write that got no response was applied."""
        found = core.list_namespaced_config_map(NAMESPACE, field_selector="metadata.name=" + name).items
        self.unknown.remove(name)
        self.objects.pop(name, None)
        if found:
            self.objects[name] = version(found[0])

    def change(self, name):
        data = {"turn": str(self.turn)}
        if name not in self.objects:
            body = client.V1ConfigMap(metadata=client.V1ObjectMeta(name=name), data=data)
            self.keep(name, core.create_namespaced_config_map(NAMESPACE, body))
        elif self.turn % 5 == 0:
            core.delete_namespaced_config_map(name, NAMESPACE)
            del self.objects[name]
        else:
            self.keep(name, core.patch_namespaced_config_map(name, NAMESPACE, {"data": data}))

    def keep(self, name, thing):
        self.objects[name] = version(thing)
        self.written.append(version(thing))


def version(thing):
    return int(thing.metadata.resource_version)


def contents(things):
    return {thing.metadata.name: (version(thing), thing.data) for thing in things}


def check(holds, text):
    if not holds:
        sys.exit(text)


# The signal is blocked in all threads, and awaited explicitly.
signals = {signal.SIGUSR1}
signal.pthread_sigmask(signal.SIG_BLOCK, signals)
view = View()
view.wait()
writer = Writer()
while signal.sigtimedwait(signals, 0) is None:
    writer.write()
    if writer.turn % 20 == 0:
        print("wrote", len(writer.written), flush=True)

fresh = view.wait()
lost = {name: there for name, there in writer.objects.items() if name not in writer.unknown and fresh.get(name) != there}
check(not lost, "written was %s, and there is %s" % (lost, fresh))
missed = sorted(set(writer.written) - set(view.versions))
check(not missed, "the informer was not told of %s" % missed)
told = view.versions[view.versions.index(writer.written[0]):]
check(told == sorted(set(told)), "the informer was told twice, or out of order: %s" % told)
check(view.expired == 0, "a watch expired, though nothing was compacted")
print("was told of everything", flush=True)

signal.sigwait(signals)
view.wait()
check(view.expired > 0, "no watch expired")
print("began anew", flush=True)
# The interpreter's shutdown can crash while the informer's thread is inside OpenSSL.
os._exit(0)
