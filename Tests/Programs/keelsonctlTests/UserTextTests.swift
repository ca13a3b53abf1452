import KeelsonPrimitives
import Testing

@testable import keelsonctl

@Suite("Users' text stays text")
struct UserTextTests {
  @Test(
    "in a printed command",
    arguments: [
      ("a-b_c./:=,@+", "a-b_c./:=,@+"), ("", "''"), ("a b", "'a b'"), ("$(id)", "'$(id)'"),
      ("~", "'~'"), ("it's", #"'it'\''s'"#), ("'\u{301}", "''\\''\u{301}'"),
      ("a\n'\\", #"$'a\x0a\x27\x5c'"#), ("\u{9b}", #"$'\xc2\x9b'"#),
    ])
  func shellWord(word: String, quoted: String) { #expect(ShellWord.quoted(word) == quoted) }

  @Test("in a file of variables", arguments: ["", "a b", "$A `b` $(c)", #"\"'\"#, "a\nB=c", " # "])
  func environmentFile(value: String) {
    let text = EnvironmentFile.assignment("A", value) + "\n"
    #expect(EnvironmentFile.variables(in: text) == ["A": value])
  }

  @Test(
    "on a terminal",
    arguments: [
      ("größe\t1\n", "größe\t1\n"), ("\u{1b}]0;x\u{7}", #"\u{1b}]0;x\u{7}"#),
      ("a\rb\u{8}\u{7f}", #"a\u{d}b\u{8}\u{7f}"#), ("\u{9b}2J", #"\u{9b}2J"#),
      ("\u{202e}", #"\u{202e}"#), ("\u{1b}[31m", #"\u{1b}[31m"#),
    ])
  func terminal(text: String, shown: String) {
    #expect(Output.escaped(Bytes(text.utf8)) == Bytes(shown.utf8))
  }

  @Test("on a terminal, if it is not UTF-8")
  func binary() { #expect(Output.escaped([0x9b, 0x61, 0xc3]) == Bytes(#"\x9ba\xc3"#.utf8)) }

  @Test("between the colours of the palette")
  func styled() {
    let shown = Output.escaped(
      Bytes("\u{1b}[31m\u{1b}[8m\u{1b}[0m".utf8), keeping: Palette.sequences)
    #expect(shown == Bytes("\u{1b}[31m\\u{1b}[8m\u{1b}[0m".utf8))
  }
}
