import KeelsonCEL
import KeelsonPrimitives
import Testing

@Suite("Regular expressions")
struct RegularExpressionTests {
  @Test(
    "match as RE2's do",
    arguments: [
      ("^[a-z0-9]([-a-z0-9]*[a-z0-9])?$", "a-b", true),
      ("^[a-z0-9]([-a-z0-9]*[a-z0-9])?$", "a-", false),
      ("^(a|ab)(c|bcd)$", "abcd", true), ("a{2,3}$", "caaa", true), ("^a{2,3}$", "aaaa", false),
      ("^a{,2}$", "a{,2}", true), ("(?i)^ÄB$", "äb", true), ("^(?i:a)B$", "aB", true),
      ("^(?i:a)B$", "ab", false),
      ("^.$", "😀", true), ("^.$", "\n", false), ("(?s)^.$", "\n", true),
      ("(?m)^b$", "a\nb\nc", true),
      ("b$", "b\n", false), (#"\bfoo\b"#, "a foo.", true), (#"\Bo\b"#, "foo", true),
      (#"^\d+\.\w\s$"#, "12.x ", true),
      (#"^[^\d]$"#, "a", true), ("^[[:alpha:]-]+$", "a-b", true), ("^[]a]$", "]", true),
      (#"^\pL\p{Lu}\PN$"#, "äÄx", true), (#"^[\PL\p{Ll}]+$"#, "1ä", true),
      (#"^[\PL\p{Ll}]$"#, "Ä", false),
      (#"^[^\pL]$"#, "ä", false), ("(?i)^[à-ãâ-å]$", "Å", true),
      (#"^\Qa.b\E$"#, "a.b", true), (#"^\x41\x{1F600}\101$"#, "A😀A", true),
      ("(a*)*b", "aaab", true), ("(|a)+$", "", true),
      ("", "x", true), ("x*", "", true),
    ])
  func matches(pattern: ByteString, text: ByteString, expected: Bool) throws {
    #expect(try RegularExpression(pattern).matches(text) == expected)
  }

  @Test(
    "refuse what RE2 refuses",
    arguments: [
      "(", ")", "[a", "*a", "a**", "a{1001}", "[b-a]", #"\1"#, "(?=a)", #"\p{Elvish}"#, "a\\",
      "(?P<>a)", "[[:foo:]]",
      "((a{100}){100}){100}", ByteString(repeating: "(", count: 5000),
    ])
  func refusals(pattern: ByteString) {
    #expect(throws: RegularExpressionError.self) { try RegularExpression(pattern) }
  }

  @Test(
    "find the leftmost match, and among those the preferred one",
    arguments: [
      ("'abcab'.find('b|bc')", "'b'"), ("'abc'.find('b.*?')", "'b'"), ("'aab'.find('a+')", "'aa'"),
      ("'abc'.find('x')", "''"), ("'a1b22'.findAll('[0-9]+')", "['1', '22']"),
      ("'a1b22'.findAll('[0-9]', 2)", "['1', '2']"),
      ("'baac'.findAll('a*')", "['', 'aa', '']"),
    ])
  func find(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  @Test("run in time linear in the input, not exponential")
  func linear() throws {
    let text = ByteString(repeating: "a", count: 20_000)
    #expect(try !RegularExpression("^(a|a)*(a|a)*(a|a)*b$").matches(text))
    // A character class is one set, however often it repeats its parts.
    let set = "(?i)^[" + ByteString(repeating: #"\p{Lu}Ā-Ƿ"#, count: 10_000) + "]*$"
    #expect(try RegularExpression(set).matches(ByteString(repeating: "Ā", count: 100_000)))
  }
}
