import KeelsonObjectSources
import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonSerialization
@testable import KeelsonStoredObjects

@Suite("Reading objects of a store")
struct StoreSourceTests {
  @Test("a list has all pages, in the order of the keys, with the revision of each object")
  func lists() async throws {
    let store = FakeStore()
    var text = ""
    for index in 0..<7 {
      text +=
        "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: m\(index), namespace: n\(index % 2)}\n"
    }
    _ = try await importing(text, into: store)
    let type = try #require(ResourceTable.kubernetes.type(named: "cm"))
    let source = StoreSource(store)
    func list(in namespace: ByteString?) async throws -> [StoredObject] {
      var objects: [StoredObject] = []
      try await source.forEach(ObjectSelection(type, in: namespace)) { objects.append($0) }
        .require()
      return objects
    }
    let all = try await list(in: nil)
    #expect(all.map(\.name) == ["m0", "m2", "m4", "m6", "m1", "m3", "m5"])
    #expect(try await list(in: "n1").map(\.name) == ["m1", "m3", "m5"])
    // An import writes several objects at the same time, so they take their revisions in any order.
    let revisions = all.map { $0.stored.object?.string("metadata", "resourceVersion") ?? "" }
    #expect(revisions.sorted() == (2...8).map(ByteString.init))
    #expect(try await source.object(type, namespace: "n0", name: "m1") == nil)
    #expect(try await source.object(type, namespace: "n1", name: "m1")?.title == "configmap/m1")
  }
}
