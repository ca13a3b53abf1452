"""The guides on storing manifests, and the examples of their reference pages."""

import unittest

import guide


class ApplyAndRollBack(guide.Guide):
    page = "manifests/apply-and-roll-back.md"
    codes = {"keelson diff": 1, "keelson validate": 1}


class ApplyAChart(guide.Guide):
    page = "manifests/apply-a-chart.md"
    setup = "start_member"
    codes = {"keelson diff": 1}
    check = "kubectl get deployment blog-web -n web\nfails helm status blog -n web"


class FollowAFolder(guide.Guide):
    page = "manifests/follow-a-folder.md"
    setup = "start_member"
    before = {
        "kubectl get namespace shop": "eventually kubectl get namespace shop",
        "kubectl get configmap": "eventually kubectl get configmap settings -n shop",
        "keelson status": "eventually fails kubectl keelson status",
    }
    codes = {"keelson validate": 1}


class CheckInCI(guide.Guide):
    page = "manifests/check-in-ci.md"
    codes = {"--kubernetes-version": 1, "keelson-accepted": 0, "check-access": 1}


class SeeHistoryAndUndo(guide.Guide):
    page = "manifests/see-history-and-undo.md"
    setup = """
        setting KEELSON_BACKUP_UPLOAD_INTERVAL=100ms
        start_member"""
    before = {
        "patch configmap": "created=$(revision)",
        "recover configmap/prices -n shop --yes": "archived\nkeelsonctl compaction $(revision)",
    }
    varying = [r"^[\d-]+\.[0-9a-f]{6}", r"\d+ changes"]
    values = {
        "--revision 211": "--revision $created",
        "220.6b1f0e": "$(kubectl keelson history --author ann | awk '/deleted/ { print $1 }')"}


class ApplySets(guide.Guide):
    page = "reference/apply-sets.md"
    setup = "start_member"


class Annotations(guide.Guide):
    page = "reference/annotations.md"
    setup = "start_member"


class DifferencesFromHelm(guide.Guide):
    page = "reference/differences-from-helm.md"
    setup = "start_member"
    codes = {"--timeout": 1}


if __name__ == "__main__":
    unittest.main()
