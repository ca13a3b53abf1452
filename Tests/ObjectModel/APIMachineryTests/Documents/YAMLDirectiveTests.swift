import KeelsonDocuments
import KeelsonPrimitives
import Testing

@Suite("YAML directives")
struct YAMLDirectiveTests {
  private func read(directives count: Int) throws(SyntaxError) -> Value? {
    let lines: ByteString = (0..<count).map { "%TAG !t\($0)! x\n" }.joined()
    var reader = DocumentReader(Bytes((lines + "---\na: 1\n").utf8))
    return try reader.next()?.value
  }

  @Test("are refused before their number takes quadratic time")
  func many() throws {
    #expect(try read(directives: 10) == .object(["a": 1]))
    let error = #expect(throws: SyntaxError.self) { try read(directives: 5_000) }
    #expect(error?.message == "the %TAG directives are longer than 1024 bytes")
  }
}
