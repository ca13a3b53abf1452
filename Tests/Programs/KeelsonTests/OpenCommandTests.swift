import Testing

@testable import keelson

@Suite("keelson open")
struct OpenCommandTests {
  @Test("suggests the flag that an unknown one resembles")
  func suggestion() {
    let message = OpenCommand.suggestion(for: ["--backup-target", "t", "--key-file=k"])
    #expect(message == "keelson open: unknown flag --key-file; did you mean --backup-key-file?")
    #expect(OpenCommand.suggestion(for: ["backup.db", "--at=1h"]) == nil)
  }
}
