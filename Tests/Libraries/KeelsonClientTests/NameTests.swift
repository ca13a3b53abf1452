import Foundation
import KeelsonClient
import KeelsonProcessHarness
import Testing

/// Imports the library together with Foundation, as most programs do.
@Suite("names")
struct NameTests {
  @Test("of the standard library and of Foundation keep their meaning beside the client's")
  func clashes() {
    // Would not compile, or not match, if the client's names hid these.
    #expect(throws: DecodingError.self) {
      try JSONDecoder().decode([Int].self, from: Data("{".utf8))
    }
    let steps: [StoreOperation] = [.put(PutRequest("a", "1")), .delete(DeleteRequest(.key("b")))]
    var transaction = Transaction()
    transaction.success = steps
    let released: [KeelsonClient.Operation] = transaction.success
    #expect(released == steps)
  }

  @Test("that existing programs use keep working")
  func released() async throws {
    try await withServer(.keelson) { server in
      let client = try ReleasedNames.configured(server.endpoint)
      let program = ReleasedNames(client: client)
      #expect(try await program.keysAndValues() == ["/b=2", "/a=1"])
      #expect(try await program.transactions())
      #expect(try await program.software() == 1)
      try await client.put("/w", "1")
      #expect(try await program.watches() == ["put 1"])
      let place = try await program.lock("l")
      #expect(place.heldRevision >= place.revision)
      try await program.recipes()
      try await program.users()
      #expect(ReleasedNames.explain(KeelsonError(.leaseExists, "")) == "leaseExists")
      await client.shutdown()
    }
  }
}
