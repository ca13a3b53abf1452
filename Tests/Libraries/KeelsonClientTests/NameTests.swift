import Foundation
import KeelsonClient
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
}
