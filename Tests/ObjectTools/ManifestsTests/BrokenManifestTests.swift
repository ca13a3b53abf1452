import Foundation
import KeelsonPrimitives
import Testing

/// Each file in `Broken` holds a manifest. The file of the same name that ends in `.expected` holds its error messages.
/// `KEELSON_REWRITE=1 make check FILTER=BrokenManifestTests` regenerates the messages, for review.
@Suite("Broken manifests")
struct BrokenManifestTests {
  static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appendingPathComponent("Broken")

  static let files: [ByteString] = {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
    return names.filter { !$0.hasSuffix(".expected") }.sorted().map(ByteString.init)
  }()

  @Test("there are enough of them")
  func count() { #expect(Self.files.count >= 60) }

  @Test("each is rejected with the position of the error", arguments: files)
  func refused(file: ByteString) async throws {
    let text = try String(
      contentsOf: Self.folder.appendingPathComponent(String(file)), encoding: .utf8)
    let (lines, _) = try await importing(ByteString(text), into: FakeStore())
    let found = lines.filter { !$0.hasSuffix(" created") }
      .map { $0.hasPrefix("test.yaml:") ? ByteString($0.dropFirst("test.yaml:".count)) : $0 }
    let expectation = Self.folder.appendingPathComponent(
      (String(file) as NSString).deletingPathExtension + ".expected")
    if ProcessInfo.processInfo.environment["KEELSON_REWRITE"] != nil {
      try (String(found.joined(separator: "\n")) + "\n").write(
        to: expectation, atomically: true, encoding: .utf8)
    }
    let expected = try String(contentsOf: expectation, encoding: .utf8)
      .split(separator: "\n").map { ByteString(String($0)) }
    #expect(!expected.isEmpty)
    #expect(found == expected)
  }

  @Test("no name injects terminal control characters, and every message is bounded")
  func hostileText() async throws {
    let (lines, _) = try await importing(
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: \"\\e[31mx\\n\"}\n---\napiVersion: v1\n"
        + "kind: ConfigMap\nmetadata: {name: \(ByteString(repeating: "A", count: 100_000))}\n",
      into: FakeStore())
    // The long name is too long, and also has invalid characters.
    #expect(lines.count == 3)
    #expect(lines[0].contains(#""\x1b[31mx\n""#))
    #expect(lines.allSatisfy { $0.utf8.count < 2100 })
  }

  @Test(
    "all errors of an object are reported together, in file order, and it counts once"
  )
  func several() async throws {
    let (lines, summary) = try await importing(
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: A\n  namespace: B\n  labels: {a: 1}\n"
        + "dat: {}\n", into: FakeStore())
    #expect(
      lines.map { $0.split(separator: ":")[1] } == ["4", "5", "6", "7"])
    #expect(summary == "0 created, 0 configured, 0 unchanged, 1 failed")
  }

  @Test("a non-breaking space is named as the cause")
  func oddSpaces() async throws {
    for text in [
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n\u{a0}\u{a0}labels: {}\n",
      "apiVersion:\u{a0}v1\n", "\u{a0}apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n",
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n\u{a0} b\n",
    ] {
      let (lines, _) = try await importing(text, into: FakeStore())
      #expect(lines.contains { $0.contains("U+00A0") }, "\(lines)")
    }
  }

  @Test("a scalar of 10 MB is reported as too long for its object, and hides nothing")
  func longScalars() async throws {
    let long = ByteString(repeating: "x", count: 10_000_000)
    let (lines, _) = try await importing(
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: long}\ndata:\n  a: \(long)\n---\n"
        + "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: \(long)}\n---\n"
        + ImportTests.configMap, into: FakeStore())
    #expect(lines.count == 3)
    #expect(
      lines[0].hasPrefix("test.yaml:") && lines[0].contains("1048576"), "\(lines[0].prefix(300))")
    #expect(lines[1].hasPrefix("test.yaml:9:18: metadata.name: "), "\(lines[1].prefix(300))")
    #expect(lines[1].utf8.count < 2_100)
    #expect(lines[2] == "configmap/settings created")
  }

  @Test("no mangled manifest breaks the import")
  func manifests() async throws {
    var random = SplitMix64(seed: 99)
    for _ in 0..<300 {
      var bytes = Bytes((ImportTests.definition + "---\n" + ImportTests.coupon).utf8)
      for _ in 0..<Int.random(in: 1...4, using: &random) {
        let place = Int.random(in: 0..<bytes.count, using: &random)
        bytes[place] = Bytes(" :-[]{}a1\"\n&*".utf8).randomElement(using: &random)!
      }
      _ = try await importing(ByteString(decoding: bytes), into: FakeStore())
    }
  }
}
