import KeelsonAccess
import Testing

@testable import KeelsonEtcdAPI

@Suite("Invalidated tokens")
struct InvalidatedTokensTests {
  @Test("exclude tokens that were issued later, and those of other users")
  func users() {
    let tokens = InvalidatedTokens()
    tokens.note(.none)
    #expect(tokens.count == 0)
    tokens.note(.of("a"))
    #expect(tokens.count == 1)
    #expect(tokens.includes(tokensOf: "a", since: 0) && !tokens.includes(tokensOf: "a", since: 1))
    #expect(!tokens.includes(tokensOf: "b", since: 0))
    tokens.note(.all)
    #expect(tokens.includes(tokensOf: "b", since: 1) && !tokens.includes(tokensOf: "b", since: 2))
  }

  @Test("stay invalid when more users follow than are tracked")
  func manyUsers() {
    let tokens = InvalidatedTokens()
    tokens.note(.of("first"))
    for number in 0..<10_001 { tokens.note(.of(AccessName("user \(number)"))) }
    #expect(tokens.includes(tokensOf: "first", since: 0))
    #expect(!tokens.includes(tokensOf: "somebody", since: 10_000))
  }
}
