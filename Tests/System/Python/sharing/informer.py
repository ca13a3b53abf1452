"""Runs the Python client's informer as a user whose rights change at random. SEED and ROUNDS set the history."""

import logging
import os
import random
import unittest

from harness import Case, until
from kubernetes import client, config, informer
from kubernetes.watch import watch
from review.support import core, rbac, rule
from teams import ALL_MAPS, Teams, config_map

NAMESPACES = ["n0", "n1", "n2", "n3"]


class Model(Case):
    def record_responses(self, api: client.ApiClient) -> list[str]:
        """Returns a list that gets every body and every line of a watch that the client receives."""
        received: list[str] = []
        deserialize, lines = api.deserialize, watch.iter_resp_lines

        def recording_deserialize(response, *arguments):
            received.append(str(getattr(response, "data", response)))
            return deserialize(response, *arguments)

        def recording_lines(response):
            for line in lines(response):
                received.append(line)
                yield line

        api.deserialize, watch.iter_resp_lines = recording_deserialize, recording_lines
        return received

    def test_cache(self) -> None:
        numbers = random.Random(int(os.environ["SEED"]))
        cluster = Teams(self, [*NAMESPACES, "empty", "hidden"])
        # Without any right, ann would get 403, and her informer would keep its objects.
        cluster.bind("view", "empty")
        cluster.bind("keelson:list-visible")
        cluster.create(rbac("roles"), {"metadata": {"name": "maps"}, "rules": [rule("list watch", "configmaps")]})
        ann = cluster.client("ann")

        logging.disable()
        api = config.new_client_from_config(str(cluster.config_of("ann")))
        received = self.record_responses(api)
        cache = informer.SharedInformer(client.CoreV1Api(api).list_config_map_for_all_namespaces)
        cache.start()
        bindings: dict[str, str] = {}
        role_allows = True

        def change_rights() -> None:
            nonlocal role_allows
            namespace = numbers.choice(NAMESPACES)
            if numbers.random() < 0.15:
                role_allows = not role_allows
                cluster.must("PATCH", rbac("roles") + "/maps", {"rules": [rule("list watch" if role_allows else "get", "configmaps")]})
            elif namespace in bindings:
                cluster.must("DELETE", bindings.pop(namespace))
            else:
                bindings[namespace] = cluster.bind("maps", namespace)

        def write(number: int) -> None:
            """An object that exists only while ann has no right to it must never reach her."""
            namespace = numbers.choice([*NAMESPACES, "hidden"])
            path, name = core("configmaps", namespace), f"m{numbers.randrange(3)}"
            if not (role_allows and namespace in bindings):
                cluster.create(path, config_map("hidden"))
                cluster.must("DELETE", f"{path}/hidden")
            if cluster.status(path, "POST", config_map(name)) == 409:
                cluster.must(numbers.choice(["PATCH", "DELETE"]), f"{path}/{name}", {"data": {"a": str(number)}})

        for _ in range(int(os.environ["ROUNDS"])):
            for number in range(8):
                change_rights() if numbers.random() < 0.3 else write(number)
            lists = [ann.call("GET", core("configmaps", namespace)) for namespace in NAMESPACES]
            union = [item["metadata"] for status, body in lists if status == 200 for item in body["items"]]
            self.assertEqual([item["metadata"] for item in ann.get(ALL_MAPS)["items"]], union)
            expected = {(each["uid"], each["resourceVersion"]) for each in union}
            until(
                lambda expected=expected: {(each.metadata.uid, each.metadata.resource_version) for each in cache.cache.list()} == expected,
                "the cache",
            )

        cluster.process.stop()
        cache.stop()
        self.assertTrue(any('"code":410' in text for text in received))
        self.assertTrue(any("ConfigMapList" in text for text in received))
        self.assertEqual([text for text in received if "hidden" in text], [])


unittest.main()
