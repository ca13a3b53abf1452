import KeelsonDocuments
import KeelsonPrimitives
import KeelsonSerialization
import Synchronization
import Testing

@testable import KeelsonManifests
@testable import KeelsonStoredObjects

@Suite("The reading of an input")
struct ManifestInputTests {
  private final class CountedFile: ManifestFile {
    let name: ByteString = "counted.yaml"
    let text: ByteString
    let openings = Mutex(0)

    init(_ text: ByteString) { self.text = text }

    func open() -> any DocumentSource {
      openings.withLock { $0 += 1 }
      return MemorySource(Bytes(text.utf8))
    }
  }

  /// Each object precedes what it depends on.
  private static let reversed: ByteString =
    owned("c", by: "b") + owned("b", by: "a") + manifest("ConfigMap", "a, namespace: team")
    + manifest("Order", "one, namespace: team", in: "example.test/v1")
    + manifest("Service", "front, namespace: team", "spec: {ports: [{port: 80}]}")
    + manifest("ServiceAccount", "robot, namespace: team") + crd("Order")
    + manifest("Namespace", "team")

  private static func owned(_ name: ByteString, by owner: ByteString) -> ByteString {
    let reference: ByteString = "{apiVersion: v1, kind: ConfigMap, name: \(owner), uid: old}"
    return manifest("ConfigMap", "\(name), namespace: team, ownerReferences: [\(reference)]")
  }

  @Test("an apply scans a file once and streams it once, whatever its phases and owners")
  func openings() async throws {
    let file = CountedFile(Self.reversed)
    var request = AtomicRequest()
    request.applySet = try ApplySet("shop", namespace: "default")
    request.operation = .apply(prunes: true, takesOwnership: false)

    let result = try await AtomicApply(
      request, to: FakeStore(), by: "ann", now: { 1 }, random: { .random(in: 0 ... .max) }
    ).run([file])
    #expect(result.summary.created == 8)
    #expect(file.openings.withLock { $0 } == 2)
  }

  @Test("objects that exceed the memory for them are streamed, with the same plan")
  func overflow() async throws {
    func plan(holding bytesMax: Int) async throws -> (titles: [ByteString], openings: Int) {
      let file = CountedFile(Self.reversed)
      let planner = PartialApply(into: FakeStore(), now: { 1 }, random: { .random(in: 0 ... .max) })
        .planner
      var titles: [ByteString] = []
      planner.log.sink = { event in
        if case .imported(let manifest, .created, _) = event {
          titles.append(manifest.title)
        }
      }
      try await planner.write(ManifestInput([file], bytesMax: bytesMax))
      return (titles, file.openings.withLock { $0 })
    }

    let held = try await plan(holding: .max)
    let streamed = try await plan(holding: 100)
    #expect(held.titles.count == 8)
    #expect(streamed.titles == held.titles)
    #expect(streamed.openings > held.openings)
  }
}
