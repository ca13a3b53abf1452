import KeelsonIdentity
import KeelsonPrimitives
import Testing

@Suite("Cached token verifications")
struct RememberedTokenTests {
  @Test("are evicted when they are too many, or too long")
  func bounds() {
    let long = String(repeating: "x", count: 1 << 20)
    for (ending, count) in [
      ("", IdentityLimits.verifiedTokens), (long, IdentityLimits.verifiedTokenBytes >> 20),
    ] {
      let tokens = TokenVerificationCache<Int>()
      for number in 1..<count { tokens.note(number, for: "\(number)\(ending)") }
      #expect(tokens.finding(for: "1\(ending)") == 1)
      for number in count...count + 1 { tokens.note(number, for: "\(number)\(ending)") }
      #expect(tokens.finding(for: "1\(ending)") == nil)
      #expect(tokens.finding(for: "\(count + 1)\(ending)") == count + 1)
    }
  }
}
