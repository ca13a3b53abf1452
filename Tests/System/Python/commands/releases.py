"""A version means one feature level and one chart, and only a dated version is released."""
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
VERSION = "Sources/Base/Primitives/Version.swift"
LEVEL = "Sources/Base/Primitives/FeatureLevel.swift"
GIT = "git -c user.name=test -c user.email=test@example.com"


class Repository(unittest.TestCase):
    def test_version(self):
        done = subprocess.run([ROOT / "scripts/release/check-version"], text=True, capture_output=True, timeout=120)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_one_toolchain(self):
        toolchain = (ROOT / ".swift-version").read_text().strip()
        for name in "deploy/Dockerfile", ".github/workflows/ci.yml", ".github/workflows/release.yml":
            self.assertEqual(re.findall(r"swift:(\S+)-bookworm", (ROOT / name).read_text()), [toolchain], name)

        series, _, patch = toolchain.rpartition(".")
        self.assertIn(f"#if compiler(>={toolchain}) && compiler(<{series}.{int(patch) + 1})", (ROOT / "Package.swift").read_text())


class Scripts(unittest.TestCase):
    """Runs the scripts in a small project, whose version 1.10.0 is not released yet."""

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write("scripts/release/released-versions", "1.9.0 1 2.0.0 digest\n")
        (self.root / "scripts/build").mkdir()
        for name in ("release/check-version", "release/check-checkout", "release/merge", "build/pin-dependencies",
                     "build/install-documents"):
            shutil.copy(ROOT / "scripts" / name, self.root / "scripts" / name)
        self.write(".swift-version", re.findall(r"Swift version (\S+)", subprocess.getoutput("swift --version"))[0])
        self.set_level(1)
        self.set_version("1.10.0", chart="2.1.0")

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def set_level(self, level):
        self.write(LEVEL, f"static let some = FeatureLevel(rawValue: {level})\nstatic let newest = some\n")

    def set_version(self, version, chart, date="unreleased"):
        self.write(VERSION, f'static let keelson = "{version}"\n')
        self.write("charts/keelson/Chart.yaml", f'version: {chart}\nappVersion: "{version}"\n')
        self.write("CHANGELOG.md", f"## {version} ({date})\n")

    def shell(self, command, error=""):
        environment = {"PATH": os.environ["PATH"], "DOCKER": "true", "HOME": str(self.root / ".git")}
        done = subprocess.run(command, shell=True, cwd=self.root, env=environment, text=True, capture_output=True, timeout=120)
        self.assertEqual(done.returncode, 1 if error else 0, done.stderr)
        self.assertIn(error, done.stderr)

    def release(self):
        self.set_version("1.10.0", chart="2.1.0", date="2027-01-02")
        self.shell("scripts/release/check-version", error="not recorded")
        self.shell("scripts/release/check-version --record")

    def test_changes_need_a_new_version(self):
        self.release()
        self.write("charts/keelson/templates/new.yaml", "kind: Service\n")
        self.shell("scripts/release/check-version --record", error="the chart has changed")
        self.set_level(2)
        self.shell("scripts/release/check-version", error="the feature level has changed")

        self.set_version("1.11.0", chart="2.1.0")
        self.shell("scripts/release/check-version", error="must be above 2.1.0")
        self.set_version("1.11.0", chart="2.2.0")
        self.shell("scripts/release/check-version")

    def test_a_tag_needs_dates_and_an_address(self):
        self.shell(f"git init && git add . && {GIT} commit -m first && scripts/release/check-checkout")
        self.shell("TAG=v1.9.0 scripts/release/check-checkout", error="is v1.10.0, not v1.9.0")
        self.shell("git tag v1.10.0 && scripts/release/check-checkout", error="no date in CHANGELOG.md")

        self.release()
        self.shell("scripts/release/check-checkout", error="clean checkout")
        self.shell(f"{GIT} commit -am second && TAG=v1.10.0 scripts/release/check-checkout", error="does not have the tag")
        self.shell("git tag -f v1.10.0 && scripts/release/check-checkout", error="set DOWNLOAD_URL")
        self.shell("DOWNLOAD_URL=https://example.com scripts/release/check-checkout", error="set REGISTRY")
        self.shell("DOWNLOAD_URL=https://example.com REGISTRY=example.com/team scripts/release/check-checkout")

    def test_a_release_needs_its_toolchain_and_an_image(self):
        self.shell(f"git init && git add . && {GIT} commit -m first")
        self.shell("REGISTRY=example.com/Team scripts/release/check-checkout", error="lower case")
        self.shell("DOCKER=false scripts/release/check-checkout", error="cannot build the image")
        self.write(".swift-version", "6.0.1")
        self.shell(f"{GIT} commit -am second && scripts/release/check-checkout", error="built with Swift 6.0.1")

    def test_dependencies_get_their_exact_versions(self):
        def manifest(name, dependencies):
            return f'// swift-tools-version: 6.0\nimport PackageDescription\nlet package = Package(name: "{name}"{dependencies})\n'

        def pin(version, error=""):
            self.write("scripts/build/dependency-versions", f"# A comment.\n{url} {version}\n")
            self.shell("scripts/build/pin-dependencies .build", error)
            return [each["state"]["version"] for each in json.loads((self.root / "Package.resolved").read_text())["pins"]]

        url = f"file://{self.root}/library"
        self.write("library/Package.swift", manifest("library", ""))
        self.shell("cd library && git init && git add .")
        for tag in "0.9.0", "1.0.0", "v1.1.0", "1.2.0":
            self.shell(f"cd library && {GIT} commit --allow-empty -m {tag} && {GIT} tag -am {tag} {tag}")
        self.write("Package.swift", manifest("program", f', dependencies: [.package(url: "{url}", from: "1.0.0")]'))

        self.assertEqual(pin("1.1.0"), ["1.1.0"])
        self.assertEqual(pin("1.0.0"), ["1.0.0"])
        pin("1.0.1", error="has no version 1.0.1")
        pin("0.9.0", error="update scripts/build/dependency-versions for library 1.")

    def test_only_tracked_documents_are_installed(self):
        for name in "README.md", "SECURITY.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "LICENSE":
            self.write(name, "text")
        self.shell("git init && git add .")
        self.write("charts/keelson/passwords.yaml", "private")

        self.shell("scripts/build/install-documents installed")
        self.assertEqual(os.listdir(self.root / "installed/charts/keelson"), ["Chart.yaml"])

    def test_merging_architectures(self):
        template = (ROOT / "deploy/krew.yaml").read_text()
        for architecture in ("amd64", "arm64"):
            self.write(f"{architecture}/keelson.yaml", template.replace("@ARCHITECTURE@", architecture))
            self.write(f"{architecture}/{architecture}.deb", architecture)
            self.write(f"{architecture}/chart.tgz", "chart")
            self.shell(f"cd {architecture} && sha256sum *.* > SHA256SUMS")

        self.shell("scripts/release/merge all amd64 arm64 && cd all && sha256sum --check SHA256SUMS")
        self.assertEqual((self.root / "all/SHA256SUMS").read_text().split()[1::2], ["amd64.deb", "arm64.deb", "chart.tgz", "keelson.yaml"])
        manifest = (self.root / "all/keelson.yaml").read_text()
        for line in ("platforms:", "arch: amd64", "arch: arm64"):
            self.assertEqual(manifest.count(line), 1)

        self.write("arm64/arm64.deb", "damaged")
        self.shell("scripts/release/merge damaged amd64 arm64", error="did NOT match")


if __name__ == "__main__":
    unittest.main()
