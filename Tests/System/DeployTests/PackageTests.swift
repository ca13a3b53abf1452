import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// `scripts/package` packs the programs under test, and they are used where there is no Swift.
@Suite(
  "packages", .serialized, .release, .enabled(if: CleanRoot.isAllowed, CleanRoot.reason),
  .enabled("packages need the release: run `make test-release`") {
    try await !run(Programs.ours("keelson"), ["--version"]).output.contains("quick build")
  })
struct PackageTests {
  /// The packages, built next to the programs as `make package` does, once for all tests.
  private static let packages = Task {
    let programs = URL(filePath: try Programs.ours("keelson")).deletingLastPathComponent()
    let folder = programs.deletingLastPathComponent().path + "/packages"
    try? FileManager.default.removeItem(atPath: folder)
    let response = try await run(
      Programs.packageRoot + "/scripts/package", [programs.path, folder, "--quick"], seconds: 300)
    guard response.code == 0 else { throw HarnessError(response.output + response.errors) }
    return folder
  }

  private static func package(_ ending: String) async throws -> String {
    let folder = try await packages.value
    let names = try FileManager.default.contentsOfDirectory(atPath: folder)
    return folder + "/" + (try #require(names.first { $0.hasSuffix(ending) }))
  }

  /// Does what a new user does: writes a key, applies a manifest, and reads its objects.
  private func use(_ root: CleanRoot, _ control: String, port: Int) async throws {
    let manifest = """
      apiVersion: v1
      kind: Namespace
      metadata: {name: shop}
      ---
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: settings, namespace: shop}
      data: {currency: EUR}
      """
    for (words, shown) in [
      (["put", "greeting", "hello"], "OK"), (["get", "greeting"], "greeting\nhello"),
      (["apply", "-f", "-"], "settings"),
      (["kube", "get", "configmap/settings", "-n", "shop", "-o", "yaml"], "currency: EUR"),
    ] {
      let response = try await root.run(
        [control, "--endpoints", "127.0.0.1:\(port)"] + words, input: manifest)
      #expect(response.code == 0 && response.output.contains(shown), "\(response)")
    }
  }

  /// Runs the plugin through a kubectl in the root: without a kubeconfig, and then at a member.
  private func usePlugin(_ root: CleanRoot, kubeconfig: String) async throws {
    guard Programs.hasPeers else { return }
    let kubectl = try Programs.peer("bin/kubectl")
    try FileManager.default.copyItem(
      atPath: URL(filePath: kubectl).resolvingSymlinksInPath().path,
      toPath: root.path + "/tmp/kubectl")
    let manifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}"
    for (words, shown) in [
      (["keelson", "validate", "-f", "-"], "1 valid"),
      (["__complete", "keelson", "hist"], "history\n"),
      (["keelson", "history", "cm/settings", "-n", "shop", "--kubeconfig", kubeconfig], "created"),
    ] {
      let response = try await root.run(["/tmp/kubectl"] + words, input: manifest)
      #expect(response.code == 0 && response.output.contains(shown), "\(response)")
    }
  }

  @Test("krew's manifest names an archive without links, whose program is the plugin")
  func krew() async throws {
    let script = #"""
      cd "$2" && grep -q "sha256: \"$(sha256sum < "$0" | cut -c -64)\"" "$1" && tar -xzf "$0" &&
        test -z "$(find . -type l)" && ln -s "$(sed -n 's/ *bin: //p' "$1")" kubectl-keelson &&
        ./kubectl-keelson --help
      """#
    let folder = try TemporaryDirectory()
    let files = try await [Self.package(".tgz"), Self.package(".yaml")]
    let response = try await run("/bin/sh", ["-c", script] + files + [folder.path])
    #expect(response.output.contains("USAGE: kubectl keelson"), "\(response) in \(folder.path)")
  }

  @Test("the checksums match the files")
  func checksums() async throws {
    let sums = try await Self.package("SHA256SUMS")
    let response = try await run(
      "/bin/sh", ["-c", #"cd "$(dirname "$0")" && sha256sum -c "$0""#, sums])
    #expect(response.code == 0 && response.output.split(separator: "\n").count == 5, "\(response)")
  }

  @Test("the installer installs the tarball for a user without rights")
  func installer() async throws {
    let script = #"""
      cp "$0" "$1"/SHA256SUMS "$1"/keelson-*.tar.gz "$2" && cd "$2" && chown -R 65534 . &&
        HOME=$PWD setpriv --reuid 65534 --regid 65534 --clear-groups sh -c '
          sh install.sh "file://$PWD" && .local/bin/kubectl-keelson --help'
      """#
    let folder = try TemporaryDirectory()
    let paths = [Programs.packageRoot + "/deploy/install.sh", try await Self.packages.value]
    let response = try await run("/bin/sh", ["-c", script] + paths + [folder.path])
    #expect(response.output.contains("USAGE: kubectl keelson"), "\(response)")
  }

  /// Checks the files that accompany the programs in a folder, and that the programs are stripped.
  private func expectAll(in folder: String) async throws {
    for program in ["keelson", "keelsonctl"] {
      let sections = try await run("/usr/bin/readelf", ["-SW", "\(folder)/bin/\(program)"]).output
      #expect(sections.contains(" .text ") && !sections.contains(/\s\.(symtab|debug_)/))
    }
    for (file, text) in [
      ("man/man1/keelson.1", #"\-\-data\-dir"#), ("man/man1/keelsonctl.1", #"\-\-endpoints"#),
      ("doc/keelson/docs/certificates.md", "rotate-ca"),
      ("man/man1/keelsonctl-kube-get.1", "keelsonctl kube get"),
      ("bash-completion/completions/keelsonctl", "snapshot"),
      ("zsh/site-functions/_keelsonctl", "snapshot"),
      ("fish/vendor_completions.d/keelsonctl.fish", "snapshot"),
    ] {
      let content = try String(contentsOfFile: "\(folder)/share/\(file)", encoding: .utf8)
      #expect(content.contains(text), "\(file)")
    }
  }

  @Test("the .deb has the manual and the completions where Debian looks for them")
  func files() async throws {
    let list = try await run("/usr/bin/dpkg-deb", ["--contents", try await Self.package(".deb")])
    for file in [
      "man/man1/keelson.1.gz", "man/man1/keelsonctl.1.gz", "man/man1/keelsonctl-kube.1.gz",
      "bash-completion/completions/keelsonctl", "zsh/vendor-completions/_keelsonctl",
      "fish/vendor_completions.d/keelsonctl.fish", "doc/keelson/copyright",
      "doc/keelson/keelson.cdx.json", "doc/keelson/docs/leaks.md",
      "doc/keelson/examples/manifests/20-config.yaml",
    ] { #expect(list.output.contains("/usr/share/\(file)\n"), "\(file)") }
  }

  @Test("the bill of materials lists what the programs link and load, with versions and licences")
  func materials() async throws {
    let file = try await Self.package(".cdx.json")
    let bill = try JSONDecoder().decode(
      JSONValue.self, from: try Data(contentsOf: URL(filePath: file)))
    #expect(bill["bomFormat"] == "CycloneDX")
    let parts = bill["components"].items
    for part in parts {
      #expect(part["version"].text?.isEmpty == false, "\(part)")
      #expect(part["purl"].text?.hasPrefix("pkg:") == true, "\(part)")
      #expect(part["licenses"][0]["expression"].text != nil, "\(part)")
    }
    let names = parts.compactMap { $0["name"].text }
    for name in [
      "swift", "swift-nio", "swift-protobuf", "librocksdb", "libnghttp2", "libssl", "libyaml",
      "libsodium",
    ] { #expect(names.contains { $0.hasPrefix(name) }, "\(name) is not in \(names)") }
  }

  @Test(
    "`make install` takes another folder, and `make uninstall` leaves only the settings there")
  func installation() async throws {
    let folder = try TemporaryDirectory()
    let programs = URL(filePath: try Programs.ours("keelson")).deletingLastPathComponent()
    func make(_ target: String) async throws {
      let response = try await run(
        "/usr/bin/make",
        [
          "-C", Programs.packageRoot, target, "PREFIX=/opt/keelson", "DESTDIR=\(folder.path)",
          "RELEASE=\(programs.deletingLastPathComponent().path)",
        ], environment: ["MAKEFLAGS": ""], seconds: 300)
      #expect(response.code == 0, "\(response)")
    }
    try await make("install")
    let installed = folder.path + "/opt/keelson"
    try await expectAll(in: installed)
    // The program finds its libraries relative to itself, wherever it is installed.
    let version = try await run(installed + "/bin/keelsonctl", ["--version"])
    #expect(version.code == 0, "\(version)")
    let unit = try String(
      contentsOfFile: installed + "/lib/systemd/system/keelson.service", encoding: .utf8)
    #expect(unit.contains("\nExecStart=/opt/keelson/bin/keelson\n"))
    #expect(unit.contains("\nEnvironmentFile=-/opt/keelson/etc/keelson/keelson.env\n"))

    try await make("uninstall")
    let left = try await run("/usr/bin/find", [folder.path, "!", "-type", "d"]).output
    #expect(left == installed + "/etc/keelson/keelson.env\n")
  }

  @Test(
    "the tarball's programs run where there is nothing but the C library")
  func tarball() async throws {
    let root = try CleanRoot()
    let libraries = try await run("/usr/bin/ldd", [try Programs.ours("keelson")]).output
    let ofC = libraries.matches(
      of: /(\/\S*\/(?:ld-linux[^\/]*|lib(?:c|m|resolv|pthread)\.so\.\d)) \(0x/
    ).map { String($0.1) }
    #expect(ofC.count >= 4, "\(libraries)")
    try root.copy(ofC)
    for folder in ["/proc", "/tmp"] {
      try FileManager.default.createDirectory(
        atPath: root.path + folder, withIntermediateDirectories: false,
        attributes: [.posixPermissions: 0o1777])
    }
    let unpacked = try await run(
      "/bin/tar",
      ["-xzf", try await Self.package(".tar.gz"), "-C", root.path, "--strip-components=1"])
    #expect(unpacked.code == 0, "\(unpacked.errors)")
    try await expectAll(in: root.path)
    let port = LoopbackPorts.next()
    let server = try root.start(
      [
        "/bin/keelson", "--data-dir=/tmp/data", "--listen-client-urls=http://127.0.0.1:\(port)",
        "--listen-kube-urls=https://127.0.0.1:\(LoopbackPorts.next())",
      ], user: "65534:65534")
    defer { server.kill() }
    try await server.waitUntilReady()
    try await use(root, "/bin/keelsonctl", port: port)
    try await usePlugin(root, kubeconfig: "/tmp/data/kube/admin.kubeconfig")
    let secure = try await root.run([
      "/bin/keelsonctl", "--endpoints=https://127.0.0.1:\(port)", "get", "greeting",
    ])
    #expect(secure.errors.contains("install ca-certificates"), "\(secure)")
    server.signal(SIGTERM)
    #expect(try await server.wait(seconds: 30) == 0)
  }

  private static let system =
    (try? String(contentsOfFile: "/etc/os-release", encoding: .utf8)) ?? ""
  private static let canMakeDebian =
    system.contains("\nID=debian\n") && access("/usr/bin/mmdebstrap", X_OK) == 0

  @Test(
    "the .deb serves in a Debian without Swift, and leaves settings and data alone",
    .enabled(if: canMakeDebian, "needs Debian and its package mmdebstrap"))
  func debian() async throws {
    let root = try CleanRoot()
    let package = try await Self.package(".deb")
    let release = try #require(Self.system.firstMatch(of: /VERSION_CODENAME=(\w+)/)).1
    let excluded = ["doc", "info", "locale", "man"].map {
      "--dpkgopt=path-exclude=/usr/share/\($0)/*"
    }
    let hooks = "/usr/share/mmdebstrap/hooks"
    let made = try await run(
      "/usr/bin/unshare",
      [
        // If mmdebstrap is killed, its mounts must not stay in a directory that is then removed.
        "--mount", "/usr/bin/mmdebstrap",
        // Another package with the same function would pull in all of Perl.
        "--variant=essential", "--hook-dir=\(hooks)/merged-usr", "--include=usr-is-merged",
        "--hook-dir=\(hooks)/file-mirror-automount", "--include=\(package)",
      ] + excluded + [String(release), root.path, "http://deb.debian.org/debian"], seconds: 900)
    #expect(made.code == 0, "\(made.errors)")

    // Starts the service as systemd does, on free ports.
    let settings = root.path + "/etc/keelson/keelson.env"
    var text = try String(contentsOfFile: settings, encoding: .utf8)
    let port = LoopbackPorts.next()
    for (usual, free) in [2379: port, 2381: LoopbackPorts.next(), 6443: LoopbackPorts.next()] {
      text.replace(":\(usual)", with: ":\(free)")
    }
    try text.write(toFile: settings, atomically: false, encoding: .utf8)
    let unit = try String(
      contentsOfFile: root.path + "/usr/lib/systemd/system/keelson.service", encoding: .utf8)
    #expect(unit.contains("\nEnvironmentFile=-/etc/keelson/keelson.env\n"))
    let program = String(try #require(unit.firstMatch(of: /\nExecStart=(.+)\n/)).1)
    var environment = ["KEELSON_DATA_DIR": "/var/lib/keelson"]
    for line in text.split(separator: "\n") where line.hasPrefix("KEELSON_") {
      let sides = line.split(separator: "=", maxSplits: 1).map(String.init)
      environment[sides[0]] = sides[1]
    }
    let variables = environment
    func start() async throws -> ChildProcess {
      let server = try root.start([program], user: "keelson", environment: variables)
      try await server.waitUntilReady()
      return server
    }
    var server = try await start()
    defer { server.kill() }
    try await use(root, "keelsonctl", port: port)
    try await usePlugin(root, kubeconfig: "/var/lib/keelson/kube/admin.kubeconfig")
    server.signal(SIGTERM)
    #expect(try await server.wait(seconds: 30) == 0)

    try FileManager.default.copyItem(atPath: package, toPath: root.path + "/tmp/keelson.deb")
    let upgraded = try await root.run(["dpkg", "--install", "/tmp/keelson.deb"])
    #expect(upgraded.code == 0, "\(upgraded)")
    server = try await start()
    let kept = try await root.run([
      "keelsonctl", "--endpoints", "127.0.0.1:\(port)", "get", "greeting",
    ])
    #expect(kept.output == "greeting\nhello\n", "\(kept)")
    server.kill()

    let folders = ["/etc/keelson/pki", "/var/lib/keelson-backups", "/var/lib/keelson-mirror"]
      .map { root.path + $0 }
    for folder in folders {
      try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
      try Data().write(to: URL(filePath: folder + "/kept"))
    }
    let purged = try await root.run(["dpkg", "--purge", "keelson"])
    #expect(purged.code == 0, "\(purged)")
    #expect(purged.output.contains("/var/lib/keelson is not empty and stays"), "\(purged)")
    #expect(FileManager.default.fileExists(atPath: root.path + "/var/lib/keelson/member"))
    for folder in folders {
      #expect(FileManager.default.fileExists(atPath: folder + "/kept"), "\(folder) was emptied")
    }
    let left = try FileManager.default.contentsOfDirectory(atPath: root.path + "/etc/keelson")
    #expect(left == ["pki"])
    for path in ["/usr/lib/keelson", "/usr/bin/keelson"] {
      #expect(!FileManager.default.fileExists(atPath: root.path + path), "\(path) is still there")
    }
  }
}
