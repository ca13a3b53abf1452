"""Works with objects through the typed client of the package `kubernetes`, and checks what it gets.

Usage: KUBECONFIG=FILE kubernetes_objects.py
"""

import datetime
import unittest

from kubernetes import client, config, utils
from kubernetes.client.exceptions import ApiException

config.load_kube_config()
core = client.CoreV1Api()
apps = client.AppsV1Api()


def settings(name, labels=None, **data):
    return client.V1ConfigMap(metadata=client.V1ObjectMeta(name=name, labels=labels), data=data)


def names(objects):
    return [thing.metadata.name for thing in objects.items]


class Objects(unittest.TestCase):
    def setUp(self):
        """Each test has a namespace of its own."""
        namespace = client.V1Namespace(metadata=client.V1ObjectMeta(generate_name="objects-"))
        self.namespace = core.create_namespace(namespace).metadata.name

    def refused(self, code, reason, call, *values, **named):
        """Asserts that a request is rejected, and returns the server's message."""
        with self.assertRaises(ApiException) as found:
            call(*values, **named)
        status = client.ApiClient().deserialize(found.exception.body, "V1Status", "application/json")
        self.assertEqual((found.exception.status, status.code, status.reason), (code, code, reason))
        return status

    def test_life(self):
        """An object is created, read, replaced and deleted, and stale writes are rejected."""
        first = core.create_namespaced_config_map(self.namespace, settings("one", color="blue"))
        self.assertEqual(first.data, {"color": "blue"})
        self.assertEqual(core.read_namespaced_config_map("one", self.namespace), first)
        status = self.refused(
            409, "AlreadyExists", core.create_namespaced_config_map, self.namespace, settings("one"))
        self.assertEqual(status.message, 'configmaps "one" already exists')

        changed = settings("one", color="red")
        changed.metadata.resource_version = first.metadata.resource_version
        second = core.replace_namespaced_config_map("one", self.namespace, changed)
        self.assertEqual(second.metadata.uid, first.metadata.uid)
        self.assertGreater(int(second.metadata.resource_version), int(first.metadata.resource_version))
        self.refused(409, "Conflict", core.replace_namespaced_config_map, "one", self.namespace, changed)

        condition = client.V1DeleteOptions(preconditions=client.V1Preconditions(uid="another"))
        self.refused(409, "Conflict", core.delete_namespaced_config_map, "one", self.namespace, body=condition)
        core.delete_namespaced_config_map("one", self.namespace)
        status = self.refused(404, "NotFound", core.read_namespaced_config_map, "one", self.namespace)
        self.assertEqual(status.details.name, "one")

    def test_patches(self):
        """The three kinds of patches, each by its own rules."""
        container = client.V1Container(name="web", image="registry.example/web:1")
        template = client.V1PodTemplateSpec(
            metadata=client.V1ObjectMeta(labels={"app": "web"}), spec=client.V1PodSpec(containers=[container]))
        apps.create_namespaced_deployment(
            self.namespace,
            client.V1Deployment(
                metadata=client.V1ObjectMeta(name="web"),
                spec=client.V1DeploymentSpec(
                    replicas=1, selector=client.V1LabelSelector(match_labels={"app": "web"}), template=template)))

        def patch(body, kind):
            return apps.patch_namespaced_deployment(
                "web", self.namespace, body, _content_type="application/%s+json" % kind)

        def containers(deployment):
            return {container.name: container.image for container in deployment.spec.template.spec.containers}

        def with_container(name, image):
            return {"spec": {"template": {"spec": {"containers": [{"name": name, "image": image}]}}}}

        merged = patch(with_container("log", "registry.example/log:1"), "strategic-merge-patch")
        self.assertEqual(containers(merged), {"web": "registry.example/web:1", "log": "registry.example/log:1"})
        replaced = patch(with_container("web", "registry.example/web:2"), "merge-patch")
        self.assertEqual(containers(replaced), {"web": "registry.example/web:2"})
        steps = [
            {"op": "test", "path": "/spec/replicas", "value": 1},
            {"op": "replace", "path": "/spec/replicas", "value": 3},
        ]
        stepped = patch(steps, "json-patch")
        self.assertEqual((stepped.spec.replicas, stepped.metadata.generation), (3, 4))
        self.refused(422, "Invalid", patch, steps, "json-patch")

        scale = apps.read_namespaced_deployment_scale("web", self.namespace)
        self.assertEqual((scale.spec.replicas, scale.status.selector), (3, "app=web"))
        scale.spec.replicas = 5
        apps.replace_namespaced_deployment_scale("web", self.namespace, scale)
        status = {"status": {"replicas": 5, "observedGeneration": 5}, "spec": {"replicas": 9}}
        found = apps.patch_namespaced_deployment_status("web", self.namespace, status)
        self.assertEqual((found.spec.replicas, found.status.replicas), (5, 5))

    def test_pages(self):
        """A paginated list is a consistent snapshot, whatever is written between the pages."""

        def create(number, side=None):
            metadata = client.V1ObjectMeta(name="n%02d" % number, labels=side and {"side": side})
            core.create_namespaced_secret(self.namespace, client.V1Secret(metadata=metadata))

        for number in range(25):
            create(number, "left" if number % 2 else "right")
        page = core.list_namespaced_secret(self.namespace, limit=10)
        version = page.metadata.resource_version
        self.assertEqual(page.metadata.remaining_item_count, 15)
        core.delete_namespaced_secret("n20", self.namespace)
        create(99)
        found = names(page)
        while page.metadata._continue:
            page = core.list_namespaced_secret(self.namespace, limit=10, _continue=page.metadata._continue)
            self.assertEqual(page.metadata.resource_version, version)
            found += names(page)
        self.assertEqual(found, ["n%02d" % number for number in range(25)])

        def selected(**options):
            return names(core.list_namespaced_secret(self.namespace, **options))

        self.assertEqual(len(selected(label_selector="side=left")), 12)
        self.assertEqual(len(selected(label_selector="side in (left,right),side!=left")), 12)
        self.assertEqual(selected(field_selector="metadata.name=n03"), ["n03"])
        everywhere = core.list_secret_for_all_namespaces(field_selector="metadata.namespace=" + self.namespace)
        self.assertEqual(len(everywhere.items), 25)
        core.delete_collection_namespaced_secret(self.namespace, label_selector="side")
        self.assertEqual(selected(), ["n99"])

    def test_values(self):
        """Times, quantities, bytes and integers round-trip."""
        moment = datetime.datetime(2030, 1, 2, 3, 4, 5, 678901, tzinfo=datetime.timezone.utc)
        leases = client.CoordinationV1Api()
        lease = client.V1Lease(
            metadata=client.V1ObjectMeta(name="turn"),
            spec=client.V1LeaseSpec(holder_identity="me", lease_duration_seconds=15, renew_time=moment))
        leases.create_namespaced_lease(self.namespace, lease)
        self.assertEqual(leases.read_namespaced_lease("turn", self.namespace).spec.renew_time, moment)

        secret = client.V1Secret(metadata=client.V1ObjectMeta(name="key"), string_data={"key": "a\nb"})
        self.assertEqual(core.create_namespaced_secret(self.namespace, secret).data, {"key": "YQpi"})

        quota = client.V1ResourceQuota(
            metadata=client.V1ObjectMeta(name="limits"), spec=client.V1ResourceQuotaSpec(hard={"cpu": "1500m"}))
        hard = core.create_namespaced_resource_quota(self.namespace, quota).spec.hard
        self.assertEqual(utils.parse_quantity(hard["cpu"]), utils.parse_quantity("1.5"))

        port = client.V1ServicePort(port=80, target_port="http")
        service = client.V1Service(metadata=client.V1ObjectMeta(name="web"), spec=client.V1ServiceSpec(ports=[port]))
        self.assertEqual(core.create_namespaced_service(self.namespace, service).spec.ports[0].target_port, "http")

    def test_refusals(self):
        """A rejection has its causes, and a dry run stores nothing."""
        status = self.refused(
            422, "Invalid", core.create_namespaced_config_map, self.namespace, settings("Not A Name"))
        self.assertEqual([cause.field for cause in status.details.causes], ["metadata.name"])
        status = self.refused(
            400, "BadRequest", core.list_namespaced_config_map, self.namespace, label_selector="a=b=c")
        core.create_namespaced_config_map(self.namespace, settings("tried"), dry_run="All")
        self.refused(404, "NotFound", core.read_namespaced_config_map, "tried", self.namespace)


if __name__ == "__main__":
    unittest.main()
