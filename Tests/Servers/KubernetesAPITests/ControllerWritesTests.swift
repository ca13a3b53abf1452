import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesRuntime
@testable import KeelsonRegistry
@testable import KeelsonRequests

@Suite("Writes of controllers")
struct ControllerWritesTests {
  private static func write(
    _ controller: String, _ verb: WriteRequest.Verb, _ name: String
  ) throws -> ControllerWrite {
    let type = try #require(ResourceTable.kubernetes.type(named: "configmaps"))
    return ControllerWrite(
      controller: ByteString(controller), type: type,
      write: try WriteRequest(
        verb, type: type, version: "v1", namespace: "a", name: ByteString(name),
        body: verb == .create
          ? .emptyObject.withMetadata { $0["name"] = .string(ByteString(name)) } : nil,
        kinds: .kubernetes, at: .now))
  }

  @Test("run sequentially, deletions together, and concurrently with those of other controllers")
  func order() throws {
    var begun: [String] = []
    var ends: [() -> Void] = []
    let writes = ControllerWrites { write, completion in
      begun.append(String(write.write.name))
      ends.append(completion)
    }
    writes.add([
      try Self.write("a", .create, "a1"), try Self.write("a", .create, "a2"),
      try Self.write("b", .delete, "b1"), try Self.write("b", .delete, "b2"),
      try Self.write("b", .create, "b3"),
    ])
    #expect(begun == ["a1", "b1", "b2"])
    ends[1]()
    #expect(begun.count == 3)
    ends[2]()
    #expect(begun.last == "b3")
    ends[3]()
    #expect(writes.controllers == ["a"])
    writes.add([try Self.write("a", .delete, "a3")])
    #expect(begun.count == 4)
    ends[0]()
    #expect(begun.last == "a2")
    writes.stop()
    ends[4]()
    #expect(begun.count == 5 && writes.controllers.isEmpty)
  }

  @Test("that complete synchronously need no more memory, however many there are")
  func atOnce() throws {
    var count = 0
    let writes = ControllerWrites { _, completion in
      count += 1
      completion()
    }
    writes.add(Array(repeating: try Self.write("a", .create, "a1"), count: 100_000))
    #expect(count == 100_000 && writes.controllers.isEmpty)
  }
}
