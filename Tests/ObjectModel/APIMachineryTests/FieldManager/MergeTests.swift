import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonFieldManager

/// The three-way merge of a manifest, the last applied configuration and the stored object.
@Suite("Three-way merge")
struct MergeTests {
  private func merged(
    _ original: ByteString?, _ modified: ByteString, _ current: ByteString,
    kind: ByteString = "Deployment",
    apiVersion: ByteString = "apps/v1", isCustom: Bool = false
  ) throws -> ByteString {
    func value(_ text: ByteString) throws -> Value {
      try #require(try documents(text).first).value
    }
    let result = ThreeWayMerge.merged(
      original: try original.map(value), modified: try value(modified), current: try value(current),
      type: Schema.kubernetes.type(apiVersion: apiVersion, kind: kind), isCustom: isCustom)
    return ByteString(decoding: result.json)
  }

  @Test("fields dropped from the manifest are removed, and fields that it never set stay")
  func fields() throws {
    #expect(
      try merged(
        "{metadata: {labels: {a: x, b: y}}}", "{metadata: {labels: {a: z}}}",
        "{metadata: {labels: {a: x, b: y, c: other}, uid: u}}")
        == "{\"metadata\":{\"labels\":{\"a\":\"z\",\"c\":\"other\"},\"uid\":\"u\"}}")
    #expect(
      try merged(nil, "{spec: {replicas: 2}}", "{spec: {replicas: 1, paused: true}}")
        == "{\"spec\":{\"paused\":true,\"replicas\":2}}")
    #expect(
      try merged(nil, "{spec: {paused: null}}", "{spec: {paused: true, replicas: 1}}")
        == "{\"spec\":{\"replicas\":1}}")
  }

  private static func containers(_ text: ByteString) -> ByteString {
    "{spec: {template: {spec: {containers: [\(text)]}}}}"
  }

  @Test("containers are merged by name, in the manifest's order, with other clients' in between")
  func containers() throws {
    let result = try merged(
      Self.containers("{name: a, image: x}, {name: gone, image: x}"),
      Self.containers("{name: b, image: i1}, {name: a, image: i2}"),
      Self.containers(
        "{name: proxy, image: p}, {name: a, image: x, tty: true}, {name: gone, image: x}, "
          + "{name: late, image: l}"))
    #expect(
      result
        == "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"image\":\"i1\",\"name\":\"b\"},"
        + "{\"image\":\"p\",\"name\":\"proxy\"},{\"image\":\"i2\",\"name\":\"a\",\"tty\":true},"
        + "{\"image\":\"l\",\"name\":\"late\"}]}}}}")
  }

  @Test("a port that is there for two protocols is two ports, and one without a protocol is TCP")
  func ports() throws {
    let result = try merged(
      "{spec: {ports: [{port: 53}, {port: 53, protocol: UDP}]}}",
      "{spec: {ports: [{port: 53, name: t}, {port: 53, protocol: UDP, name: u}]}}",
      "{spec: {ports: [{port: 53, protocol: TCP, nodePort: 1}, {port: 53, protocol: UDP, nodePort: 2}]}}",
      kind: "Service", apiVersion: "v1")
    #expect(
      result
        == "{\"spec\":{\"ports\":[{\"name\":\"t\",\"nodePort\":1,\"port\":53,\"protocol\":\"TCP\"},"
        + "{\"name\":\"u\",\"nodePort\":2,\"port\":53,\"protocol\":\"UDP\"}]}}")
  }

  @Test("sets are merged, and elements dropped from the manifest are removed from the set")
  func sets() throws {
    #expect(
      try merged(
        "{metadata: {finalizers: [a/x, b/x]}}", "{metadata: {finalizers: [c/x, a/x]}}",
        "{metadata: {finalizers: [a/x, b/x, other/x]}}")
        == "{\"metadata\":{\"finalizers\":[\"c/x\",\"a/x\",\"other/x\"]}}")
  }

  @Test("atomic lists, and all lists of custom resources, are one value")
  func atomic() throws {
    #expect(
      try merged(
        nil, "{spec: {template: {spec: {tolerations: [{key: a}]}}}}",
        "{spec: {template: {spec: {tolerations: [{key: b}]}}}}")
        == "{\"spec\":{\"template\":{\"spec\":{\"tolerations\":[{\"key\":\"a\"}]}}}}")
    #expect(
      try merged(
        nil, Self.containers("{name: a}"), Self.containers("{name: b}"), isCustom: true)
        == "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"a\"}]}}}}")
  }

  @Test("changing the strategy drops the fields of the previous one")
  func retainedKeys() throws {
    #expect(
      try merged(
        "{spec: {strategy: {type: RollingUpdate}}}", "{spec: {strategy: {type: Recreate}}}",
        "{spec: {strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1}}}}")
        == "{\"spec\":{\"strategy\":{\"type\":\"Recreate\"}}}")
    #expect(
      try merged(
        nil, "{spec: {strategy: {type: RollingUpdate}}}",
        "{spec: {strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1}}}}")
        == "{\"spec\":{\"strategy\":{\"rollingUpdate\":{\"maxSurge\":1},\"type\":\"RollingUpdate\"}}}"
    )
  }

  @Test("merging a manifest with itself changes nothing, whatever the order of others' elements")
  func idempotence() throws {
    var random = SplitMix64(seed: 11)
    for _ in 0..<200 {
      func list(_ names: [ByteString]) -> ByteString {
        names.map { "{name: \($0), image: \(Int.random(in: 0..<3, using: &random))x}" }
          .joined(separator: ", ")
      }
      let names = ["a", "b", "c", "d", "e"].shuffled(using: &random)
      let own = Self.containers(list(Array(names.prefix(3))))
      let current = Self.containers(list(names.dropFirst(2).shuffled(using: &random)))
      let once = try merged(nil, own, current)
      #expect(try merged(own, own, once) == once)
    }
  }
}
