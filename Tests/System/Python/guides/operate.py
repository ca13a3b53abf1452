"""The guides on running Keelson."""

import unittest

import guide

DIRECTORY_TARGET = """
mkdir -m 777 /mnt/backups
openssl rand -base64 32 > backup.key
install -m 640 -g keelson backup.key /etc/keelson/backup.key
setting KEELSON_BACKUP_TARGET=file:///mnt/backups KEELSON_BACKUP_KEY_FILE=/etc/keelson/backup.key KEELSON_BACKUP_UPLOAD_INTERVAL=200ms
"""
DRILLED = "eventually prints 'drill: *passed' keelsonctl backup list\n"
SAMPLES = "start_member\napply_samples\n"
COUNTS = r"\d+ (segments?|keys|objects?|changes?)"
# A build has its commit, if any, after the version. The revision or the feature level follows.
RELEASE = r"\d+\.\d+\.\d+( \(.*\))? +\d+$"


class SetUpBackups(guide.Guide):
    page = "operate/set-up-backups.md"
    setup = "start_s3\nstart_member"
    values = {"region=eu-west-1": "endpoint=http://127.0.0.1:9000", "ACCESS_KEY": "keelson", "SECRET_KEY": "keelson-secret"}
    before = {
        "backup list": DRILLED, "examples/jobs": "eventually kubectl get backupschedule/default",
        "restore-drill.yaml": "kubectl create configmap after-the-backup\narchived",
        "get backupschedules": "kubectl wait --for condition=Ready backupschedule/nightly"}
    check = "kubectl apply -f compaction-policy.yaml\nkubectl wait --for condition=Ready compactionpolicy/default"
    varying = [COUNTS, r"\?(region|endpoint)=\S+"]


class RestoreABackup(guide.Guide):
    page = "operate/restore-a-backup.md"
    setup = DIRECTORY_TARGET + SAMPLES + DRILLED + "archived"
    before = {
        "snapshot save": "kubectl get configmap storefront -n shop",
        "snapshot restore": "systemctl stop keelson\nmv /var/lib/keelson/member /var/lib/keelson/old"}
    varying = [COUNTS, r"\d+ records", r"\d+ s ago"]
    check = "systemctl start keelson\nkubectl get configmap storefront -n shop"


class OpenABackup(guide.Guide):
    page = "operate/open-a-backup.md"
    setup = DIRECTORY_TARGET + SAMPLES + DRILLED + "archived\nkeelsonctl snapshot save etcd-snapshot.db\nsystemctl stop keelson"
    codes = {"can-i": 1}
    varying = [COUNTS]


class ManageHistoryAndSpace(guide.Guide):
    page = "operate/manage-history-and-space.md"
    setup = SAMPLES
    before = {
        "for n in": """
            systemctl stop keelson
            rm -r /var/lib/keelson/*
            echo KEELSON_QUOTA_BACKEND_BYTES=200000 > /etc/keelson/keelson.env
            systemctl start keelson""",
        "compaction 4": "eventually prints NOSPACE keelsonctl alarm list",
        "put greeting": "eventually fails prints NOSPACE keelsonctl alarm list"}
    # The loop hides the failure of its last put.
    codes = {"for n in": 0}
    varying = [r"\d+ %", RELEASE, r"(?<=B) +\d+ "]


class RunACluster(guide.Guide):
    page = "operate/run-a-cluster.md"
    values = {"8a4eea91c6c50b4c": "$(keelsonctl member list 2> /dev/null | grep ', m4, ' | cut -d, -f1)"}
    elsewhere = {"Move a member": "RunbookTests"}
    check = "keelsonctl cluster check --voters 3"


class ConfigureAMember(guide.Guide):
    page = "operate/configure-a-member.md"
    setup = "start_member"


class Monitor(guide.Guide):
    page = "operate/monitor.md"
    setup = DIRECTORY_TARGET + SAMPLES + DRILLED + "archived\neventually keelsonctl status"
    before = {"| tail": """
        setting KEELSON_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 KEELSON_ALLOW_UNAUTHENTICATED_ETCD=true
        systemctl restart keelson
        eventually prints 'Full backups: *1' keelsonctl status
        eventually prints 'has 1 problem' keelsonctl status"""}
    codes = {"| tail": 0}
    varying = [RELEASE]


class Upgrade(guide.Guide):
    """packages/distributions.py runs apt, and upgrades/way_back.py upgrades under load."""

    page = "operate/upgrade.md"
    setup = "start_member"
    varying = [RELEASE]


if __name__ == "__main__":
    unittest.main()
