import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// The release's files are used where there is no Swift.
@Suite("packages", .release, .serialized, .enabled(if: ReleaseFiles.exist, ReleaseFiles.reason))
struct PackageTests {
  /// Does what a new user does: writes a key, applies a manifest, and reads its objects.
  private func use(_ root: CleanRoot, _ control: String) async throws {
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
        [control, "--endpoints", "unix:///tmp/data/etcd.sock"] + words, input: manifest)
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
    let files = try [ReleaseFiles.native("tgz"), ReleaseFiles.file(".yaml")]
    let response = try await run("/bin/sh", ["-c", script] + files + [folder.path])
    #expect(response.output.contains("USAGE: kubectl keelson"), "\(response) in \(folder.path)")
  }

  @Test("the checksums match the files")
  func checksums() async throws {
    let sums = try ReleaseFiles.file("SHA256SUMS")
    let response = try await run(
      "/bin/sh", ["-c", #"cd "$(dirname "$0")" && sha256sum -c "$0""#, sums])
    let others = try FileManager.default.contentsOfDirectory(atPath: ReleaseFiles.folder).count - 1
    #expect(response.code == 0, "\(response)")
    #expect(response.output.split(separator: "\n").count == others)
  }

  @Test("the charts are the repository's", arguments: ["keelson", "keelson-mirror"])
  func chart(_ name: String) async throws {
    let script = #"""
      tar -xzf "$0/$1"-[0-9]*.tgz -C "$2" && diff -r -x ci -I '^  repository: ' "$2/$1" "$3/charts/$1"
      """#
    let folder = try TemporaryDirectory()
    let response = try await run(
      "/bin/sh", ["-c", script, ReleaseFiles.folder, name, folder.path, Programs.packageRoot])
    #expect(response.code == 0, "\(response) in \(folder.path)")
  }

  @Test("the symbols name the functions of the packaged programs")
  func symbols() async throws {
    let script = #"""
      cd "$2" && tar -xzf "$0" && tar -xzf "$1" --strip-components=1 || exit
      for program in keelson keelsonctl; do
        for file in bin/$program $program.debug; do readelf -n $file 2> /dev/null | grep 'Build ID'; done | uniq -d
        address=$(nm $program.debug | awk '/ c_nio_llhttp_execute$/ { print $1 }')
        addr2line -f -e $program.debug "$address" | head -n 1
      done
      """#
    let folder = try TemporaryDirectory()
    let files = try ["symbols.tar.gz", "tar.gz"].map(ReleaseFiles.native)
    let response = try await run("/bin/sh", ["-c", script] + files + [folder.path], seconds: 300)
    #expect(
      response.output.matches(of: /Build ID: \w+\nc_nio_llhttp_execute\n/).count == 2,
      "\(response) in \(folder.path)")
  }

  /// Checks the files that accompany the programs in a folder, and that the programs are stripped.
  private func expectAll(in folder: String) async throws {
    for program in ["keelson", "keelsonctl"] {
      let sections = try await run("/usr/bin/readelf", ["-SW", "\(folder)/bin/\(program)"]).output
      #expect(sections.contains(" .text ") && !sections.contains(/\s\.(symtab|debug_)/))
    }
    for (file, text) in [
      ("man/man1/keelson.1", #"\-\-data\-dir"#), ("man/man1/keelsonctl.1", #"\-\-endpoints"#),
      ("doc/keelson/docs/access/manage-certificates.md", "rotate-ca"),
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
    let list = try await run(
      "/usr/bin/dpkg-deb", ["--contents", try ReleaseFiles.native("deb")], seconds: 300)
    for file in [
      "man/man1/keelson.1.gz", "man/man1/keelsonctl.1.gz", "man/man1/keelsonctl-kube.1.gz",
      "bash-completion/completions/keelsonctl", "zsh/vendor-completions/_keelsonctl",
      "fish/vendor_completions.d/keelsonctl.fish", "doc/keelson/copyright",
      "doc/keelson/keelson.cdx.json", "doc/keelson/docs/access/respond-to-a-leak.md",
      "doc/keelson/examples/manifests/20-config.yaml",
    ] { #expect(list.output.contains("/usr/share/\(file)\n"), "\(file)") }
  }

  @Test(
    "the bill of materials lists what the tarball links and bundles, with versions and licences")
  func materials() async throws {
    let file = try ReleaseFiles.native("cdx.json")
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
      "libsodium", "boringssl", "fiat-crypto", "llhttp",
    ] { #expect(names.contains { $0.hasPrefix(name) }, "\(name) is not in \(names)") }
  }

  @Test(
    "`make install` takes another folder, and `make uninstall` leaves only the settings there")
  func installation() async throws {
    let folder = try TemporaryDirectory()
    func make(_ target: String) async throws {
      let response = try await run(
        "/usr/bin/make",
        [
          "-C", Programs.packageRoot, target, "PREFIX=/opt/keelson", "DESTDIR=\(folder.path)",
          "RELEASE=\(ReleaseFiles.folder)/..",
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

  @Test("the tarball's programs run where there is nothing but glibc 2.34 and its unwinder")
  func tarball() async throws {
    let root = try CleanRoot()
    let script = #"""
      mkdir "$1/lib64" "$1/lib" && cp -L "$0"/lib/libgcc_s.so.1 "$1/lib64" && cd "$0"/*/sysroot/lib64 &&
        cp -L libc.so.6 libm.so.6 libresolv.so.2 libpthread.so.0 ld-linux* "$1/lib64" && cp -L ld-linux* "$1/lib"
      """#
    let peers = try #require(ProcessInfo.processInfo.environment["KEELSON_PEERS"])
    let copied = try await run("/bin/sh", ["-c", script, peers + "/glibc", root.path])
    try #require(copied.code == 0, "\(copied.errors)")
    for folder in ["/proc", "/tmp"] {
      try FileManager.default.createDirectory(
        atPath: root.path + folder, withIntermediateDirectories: false,
        attributes: [.posixPermissions: 0o1777])
    }
    let unpacked = try await run(
      "/bin/tar",
      ["-xzf", try ReleaseFiles.native("tar.gz"), "-C", root.path, "--strip-components=1"])
    #expect(unpacked.code == 0, "\(unpacked.errors)")
    try await expectAll(in: root.path)
    #expect(
      FileManager.default.fileExists(atPath: root.path + "/share/doc/keelson/libraries/LGPL-2.1"))
    let port = LoopbackPorts.next()
    let server = try root.start(
      [
        "/bin/keelson", "--data-dir=/tmp/data", "--listen-kube-urls=https://127.0.0.1:\(port)",
      ], user: "65534:65534")
    defer { server.kill() }
    try await server.waitUntilReady()
    try await use(root, "/bin/keelsonctl")
    try await usePlugin(root, kubeconfig: "/tmp/data/kube/admin.kubeconfig")
    let secure = try await root.run([
      "/bin/keelsonctl", "--endpoints=https://127.0.0.1:\(port)", "get", "greeting",
    ])
    #expect(secure.errors.contains("install ca-certificates"), "\(secure)")
    server.signal(SIGTERM)
    #expect(try await server.wait(seconds: 30) == 0)
  }

  private func runScript(_ name: String, _ arguments: [String] = []) async throws {
    let tests = Programs.packageRoot + "/Tests/System/Python"
    let response = try await run(
      try Programs.peer("python/bin/python3"), ["-B", "\(tests)/packages/\(name)"] + arguments,
      environment: [
        "PYTHONPATH": tests + "/node", "PORT": "\(LoopbackPorts.next())",
        "KEELSON_PREVIOUS": Self.previous,
      ], seconds: 1_800)
    #expect(response.code == 0, "\(response.errors.suffix(3_000))")
  }

  @Test("the .deb and the installer run the README's session in Debian 12 and 13")
  func debian() async throws { try await runScript("distributions.py", ["Installation"]) }

  private static let previous = ProcessInfo.processInfo.environment["KEELSON_PREVIOUS"] ?? ""
  private static let hasPreviousPackage =
    ((try? FileManager.default.contentsOfDirectory(atPath: previous)) ?? [])
    .contains { $0.hasSuffix(".deb") }

  @Test(
    "apt upgrades the previous release's .deb and goes back, and the data stays", .long,
    .enabled(if: hasPreviousPackage, "needs the previous release's .deb in PREVIOUS"))
  func upgrade() async throws { try await runScript("distributions.py", ["Upgrade"]) }

  @Test("a registry gets one image for both architectures, and the charts")
  func push() async throws { try await runScript("pushing.py") }
}
