"""Moves, backups and restores of kubeadm nodes, in the situations in which a cluster could lose writes or split."""

import re
import unittest
from concurrent.futures import ThreadPoolExecutor

from kubeadm_node import MANIFEST, SETTINGS, TARGET, NodeCase
from machine import CHECKOUT
from page import File, Page

OPERATE = CHECKOUT / "docs/operate"


class OneNode(NodeCase):
    def test_the_local_archive_and_a_snapshot_are_sources(self):
        revision = self.put("m1", "first")
        self.run_on("m1", "archived; keelsonctl snapshot save first.db")
        later = self.put("m1", "second")
        self.run_on("m1", "archived")

        # The first moment was a slip, and the archive has survived it.
        self.run_on("m1", f"keelsonctl kubeadm restore --revision {revision} --yes")
        self.assertEqual(self.value("m1"), "first")
        timeline = self.run_on("m1", "keelsonctl backup list 2>/dev/null | sed -n 's/^Timeline //p' | head -n 1").strip()
        self.run_on("m1", f"keelsonctl kubeadm restore --revision {later} --timeline {timeline} --yes")
        self.assertEqual(self.value("m1"), "second")

        self.run_on("m1", "keelsonctl kubeadm restore --snapshot first.db --yes")
        self.assertEqual(self.value("m1"), "first")

    def test_the_guides_for_operations_apply(self):
        def apply(page, heading):
            (step,) = (step for step in Page(OPERATE / page).steps if isinstance(step, File) and step.heading == heading)
            return self.run_on("m1", f"echo '{step.text}' >> {SETTINGS}; keelsonctl kubeadm restart")

        self.put("m1", "kept")
        self.assertIn("The member serves", apply("configure-a-member.md", "Change a setting"))
        apply("manage-history-and-space.md", "Keep more history")
        apply("manage-history-and-space.md", "Raise the quota")
        self.run_on("m1", """
            prints 'Space:.* of 8.0 GiB' keelsonctl status
            keelsonctl kube usage --by namespace; keelsonctl defrag; keelsonctl upgrade status
            curl -f http://127.0.0.1:2381/readyz
            archived; keelson open --backup-target file:///var/lib/etcd/local-archive -- true""")

        self.set_up_backups("m1")
        self.assertIn("Uploaded", apply("set-up-backups.md", "Keep more backups"))
        self.run_on("m1", "keelsonctl backup create; keelsonctl backup verify --backup-key-file backup.key; eventually keelsonctl status")
        self.assertEqual(self.value("m1"), "kept")

    def test_a_sole_member_restores_itself_only_with_the_setting(self):
        self.set_up_backups("m1")
        self.put("m1", "kept")
        self.run_on("m1", "archived")
        self.stop("m1")
        self.run_on("m1", "rm -r /var/lib/etcd/*")
        self.resume("m1")
        self.run_on("m1", "eventually grep 'Otherwise restore: keelsonctl kubeadm restore' /run/etcd.log")

        self.run_on("m1", f"echo KEELSON_RESTORE_LOST_DATA=true >> {SETTINGS}")
        self.assertEqual(self.value("m1"), "kept")

    def test_the_target_of_another_cluster_is_refused(self):
        self.set_up_backups("m1")
        self.run_on("m1", "rm -r /mnt/pki")
        self.prepare("m2")
        self.start("m2")

        access = "--credentials-file credentials --backup-key-file backup.key"
        for command in f"set-up-backups {TARGET}", f"restore --yes --backup-target {TARGET}":
            self.assertIn("another CA", self.run_on("m2", f"keelsonctl kubeadm {command} {access}", code=1))
        self.run_on("m2", f"[ ! -e {SETTINGS} ]")

    def test_the_member_reports_a_target_without_the_files(self):
        self.set_up_backups("m1")
        self.run_on("m1", "key=/etc/kubernetes/pki/etcd/backup.key; { openssl rand -base64 32; cat $key; } > keys; mv keys $key")
        problem = "prints 'cluster_files_outdated\"} %d' curl -s http://127.0.0.1:2381/metrics"
        self.run_on("m1", "eventually " + problem % 1)
        self.run_on("m1", "keelsonctl kubeadm upload-files; eventually " + problem % 0)


class WithoutTarget(NodeCase):
    def test_a_member_that_has_begun_an_empty_cluster_replaces_nothing(self):
        self.add("m2")
        self.add("m3")
        self.put("m1", "kept")
        self.run_on("m1", "keelsonctl snapshot save all.db")

        # After a power failure, m1 returns first, and without its data.
        for name in ("m1", "m2", "m3"):
            self.stop(name)
        self.run_on("m1", "rm -r /var/lib/etcd/*")
        self.resume("m1")
        self.assertEqual(self.value("m1"), "")
        for name in ("m2", "m3"):
            self.resume(name)
        self.assertEqual(self.value("m2"), "kept")

        self.assertIn("the cluster serves on m2", self.run_on("m1", "keelsonctl kubeadm restore --snapshot all.db --yes", code=1))
        self.assertIn("nothing was changed", self.run_on("m2", "keelsonctl kubeadm rejoin 10.0.0.1", code=1))
        self.run_on("m1", "keelsonctl kubeadm rejoin 10.0.0.2 --yes")
        self.assertEqual(self.value("m1"), "kept")

    def test_a_restart_keeps_the_quorum(self):
        self.add("m2")
        self.add("m3")
        self.stop("m3")
        member = "pgrep -f -- --name=m[1]"
        before = self.run_on("m1", member)

        for command in "restart", f"set-up-backups {TARGET} --credentials-file credentials":
            self.assertRegex(self.run_on("m1", f"keelsonctl kubeadm {command}", code=1), "the cluster needs it: .* m3 ")
        self.assertEqual(self.run_on("m1", member), before)

        self.assertIn("The member serves", self.run_on("m1", "keelsonctl kubeadm restart --force"))
        self.assertNotEqual(self.run_on("m1", member), before)

    def test_a_signal_ends_the_wait_and_leaves_the_control_plane_running(self):
        self.add("m2")
        self.stop("m2")
        self.run_on("m1", f"""
            keelsonctl kubeadm set-up-backups {TARGET} --credentials-file credentials > /run/command.log 2>&1 &
            eventually grep -q 'Starting the member' /run/command.log
            kill $!
            eventually grep interrupted /run/command.log
            ls /etc/kubernetes/manifests/{{etcd,kube-apiserver}}.yaml""")

    def test_a_repeated_restore_still_knows_the_other_nodes(self):
        self.run_on("m1", "keelsonctl snapshot save alone.db")
        self.add("m2")
        restore = "keelsonctl kubeadm restore --snapshot alone.db --yes"
        self.stop("m2")
        self.run_on("m1", restore)
        self.stop("m1")

        self.run_on("m2", restore)
        self.assertIn("the cluster serves on m2", self.run_on("m1", restore, code=1))


class Moves(NodeCase):
    def test_the_last_node_moves_after_its_etcd_has_restarted(self):
        image = "example.com/etcd:3.7.1-keelson.0.5.0"
        self.start_etcd()
        self.put("m1", "kept")
        # The checks need the Kubernetes API.
        self.run_on("m1", f"keelsonctl put keelson.dev/kubeadm-move {image}")
        self.assertIn("waiting for m2", self.run_on("m1", f"keelsonctl kubeadm move --image {image}"))
        self.assertIn("does not serve yet: waiting for m2", self.run_on("m1", "keelsonctl status", code=2))

        # A waiting member takes another image, and remembers that of etcd.
        self.run_on("m1", f"keelsonctl kubeadm move --image {image}-1; grep 'etcd-image: .*3.5.1' {MANIFEST}")

        self.stop("m2")
        self.resume("m2")
        self.run_on("m2", f"keelsonctl kubeadm move --image {image} > /run/command.log 2>&1 &")
        self.assertEqual(self.value("m2"), "kept")

    def start_etcd(self) -> None:
        """Replaces the cluster by an etcd on m1 and m2."""
        members = "m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380"
        to_etcd = f"""
            sed -i -e 's|3.7.1-keelson.0.5.0|3.5.1|' -e 's|--initial-cluster=.*|--initial-cluster={members}|' \\
              -e /--feature-gates/d -e /--watch-progress/d {MANIFEST.parent}/.etcd.yaml"""
        self.stop("m1")
        self.run_on("m1", f"rm -r /var/lib/etcd/*{to_etcd}")
        self.resume("m1")

        self.prepare("m2")
        self.run_on("m2", f"mv {MANIFEST} {MANIFEST.parent}/.etcd.yaml{to_etcd}")
        self.resume("m2")
        self.start("m2")


class ThreeNodes(NodeCase):
    def setUp(self) -> None:
        super().setUp()
        self.run_on("m1", f"echo KEELSON_RESTORE_LOST_DATA=true > {SETTINGS}")
        self.set_up_backups("m1")
        self.add("m2")
        self.add("m3")

    def test_nodes_without_the_settings_leave_no_gap(self):
        self.assertRegex(self.run_on("m1", "keelsonctl status", code=1), r"lacks --backup-target \(reported by m2, m3\)\n.*set-up-backups")
        self.run_on("m1", "keelsonctl move-leader $(keelsonctl member list 2>/dev/null | grep m2 | cut -d, -f1)")
        self.put("m2", "written")
        self.run_on("m1", "archived; [ $(keelsonctl backup list | grep -c ^Restorable) = 1 ]")

        command = "keelsonctl kubeadm set-up-backups %s --credentials-file credentials"
        self.assertIn("Copy backup.key from a node", self.run_on("m2", command % TARGET, code=1))
        self.assertIn("m1 has another backup target", self.run_on("m2", command % TARGET.replace("prod", "slip"), code=128))
        self.assertIn("to m3, and run there", self.set_up_backups("m2"))
        self.set_up_backups("m3")
        self.run_on("m3", f"grep RESTORE_LOST_DATA {SETTINGS}; eventually keelsonctl status")

    def test_the_target_changes_node_by_node(self):
        for name in ("m2", "m3"):
            self.set_up_backups(name)
        self.run_on("m1", "keelsonctl move-leader $(keelsonctl member list 2>/dev/null | grep m1 | cut -d, -f1)")

        command = f"keelsonctl kubeadm set-up-backups {TARGET.replace('prod', 'next')}"
        self.assertRegex(self.run_on("m2", command), r"still go to its own target.\n.* to m1, m3, and run there")
        self.assertIn("While m1 leads", self.run_on("m3", command))
        self.assertIn("backed up to s3://backups/next", self.run_on("m1", command))

    def test_the_last_node_forces_a_cluster(self):
        rejoin, force = re.findall(r"(?s)```text\n(.*?)```", (OPERATE / "recover-a-cluster.md").read_text())
        for name in ("m2", "m3"):
            self.set_up_backups(name)
        self.put("m1", "kept")
        self.run_on("m1", "archived")
        for name in ("m2", "m3"):
            self.stop(name)

        self.run_on("m1", force)
        self.put("m1", "forced")
        for name in ("m2", "m3"):
            self.run_on(name, rejoin)
            self.assertEqual(self.value(name), "forced")
        self.run_on("m1", "keelsonctl cluster check --voters 3")

    def test_no_restore_leaves_two_clusters(self):
        for name in ("m2", "m3"):
            self.set_up_backups(name)
        revision = self.put("m1", "old")
        self.put("m1", "new")
        self.run_on("m1", "archived")

        # The others serve, so neither the member itself nor the command may restore.
        self.stop("m1")
        self.run_on("m1", "rm -r /var/lib/etcd/*")
        self.resume("m1")
        self.run_on("m1", "eventually grep 'was not the only voter' /run/etcd.log")
        self.stop("m1")
        self.run_on("m2", "eventually keelsonctl endpoint health")
        self.assertIn("the cluster serves on m2", self.run_on("m1", "keelsonctl kubeadm restore --yes", code=1))
        rebuild = f"keelsonctl kubeadm restore --backup-target {TARGET} --credentials-file credentials --backup-key-file backup.key"
        self.assertIn("the cluster serves on m2", self.run_on("m4", rebuild, code=1))
        self.run_on("m4", "[ ! -e /etc/kubernetes ]")
        self.run_on("m1", "keelsonctl kubeadm rejoin 10.0.0.2")
        self.assertEqual(self.value("m1"), "new")

        # A restore beside a serving cluster ends that cluster.
        self.assertIn("keelsonctl kubeadm rejoin 10.0.0.3", self.run_on("m3", f"keelsonctl kubeadm restore --revision {revision} --yes"))
        for name in ("m1", "m2"):
            self.run_on(name, "fails keelsonctl get a")
        self.rejoin(["m1", "m2"], "10.0.0.3", "old")

        # Members that were down are named, and rejoin although they have returned with their quorum.
        self.put("m1", "newest")
        self.run_on("m1", "archived")
        timeline = self.run_on("m1", "keelsonctl backup list 2>/dev/null | sed -n 's/^Timeline //p' | tail -n 1").strip()
        for name in ("m1", "m2", "m3"):
            self.stop(name)
        self.assertIn("warning: if they start together", self.run_on("m1", f"keelsonctl kubeadm restore --timeline {timeline}"))
        for name in ("m2", "m3"):
            self.resume(name)
        self.value("m2")
        self.put("m2", "astray")
        self.run_on("m2", "keelsonctl kubeadm rejoin 10.0.0.1 --yes")
        self.rejoin(["m2", "m3"], "10.0.0.1", "newest")

    def test_restores_on_all_nodes_at_once_leave_at_most_one_cluster(self):
        names = ["m1", "m2", "m3"]
        for name in names[1:]:
            self.set_up_backups(name)
        self.put("m1", "kept")
        self.run_on("m1", "archived")
        timeline = self.run_on("m1", "keelsonctl backup list 2>/dev/null | sed -n 's/^Timeline //p'").strip()
        restore = f"keelsonctl kubeadm restore --timeline {timeline} --yes"
        for name in names:
            self.stop(name)

        with ThreadPoolExecutor(len(names)) as pool:
            codes = list(pool.map(lambda name: self.machine(name).run(restore).code, names))
        restored = [name for name, code in zip(names, codes, strict=True) if code == 0]
        self.assertLessEqual(len(restored), 1)
        self.assertEqual([name for name in names if self.machine(name).run("keelsonctl get a").code == 0], restored)

        # All may have given way.
        [first] = restored or ["m1"]
        if not restored:
            self.run_on(first, restore)
        self.rejoin([name for name in names if name != first], f"10.0.0.{first[1]}", "kept")

    def rejoin(self, names: list[str], address: str, value: str) -> None:
        for name in names:
            self.run_on(name, f"keelsonctl kubeadm rejoin {address}")
            self.assertEqual(self.value(name), value)
        self.assertIn("already serves", self.run_on(names[0], f"keelsonctl kubeadm rejoin {address}"))
        self.run_on(names[0], "eventually keelsonctl status")


if __name__ == "__main__":
    unittest.main()
