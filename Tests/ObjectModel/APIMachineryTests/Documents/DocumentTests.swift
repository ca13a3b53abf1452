import KeelsonPrimitives
import Testing

@testable import KeelsonDocuments

@Suite("Reading documents")
struct DocumentTests {
  @Test("a stream holds several documents, and empty ones are null")
  func several() throws {
    #expect(
      try json("a: 1\n---\nb: 2\n...\n---\n---\nc: 3\n") == "{\"a\":1} {\"b\":2} null {\"c\":3}")
    #expect(try json("") == "")
    #expect(try json("# nothing\n") == "")
    #expect(try json("\u{feff}a: 1\n") == "{\"a\":1}")
  }

  @Test("JSON documents may follow one another, and braces may be YAML")
  func jsonStreams() throws {
    #expect(
      try json("{\"a\":1}\n {\"b\":[true,null,\"x\"]}") == "{\"a\":1} {\"b\":[true,null,\"x\"]}")
    #expect(try json("{\"a\": 1}\n---\n{\"b\": 2}\n") == "{\"a\":1} {\"b\":2}")
    #expect(try json("{a: 1,\n b: [x, z]}") == "{\"a\":1,\"b\":[\"x\",\"z\"]}")
    #expect(try json("{\n\t\"a\": \"\\ud83d\\ude00\"\n}") == "{\"a\":\"😀\"}")
  }

  @Test("every node has its position")
  func places() throws {
    let node = try documents("a: 1\nlist:\n  - x\n  - name: y\n")[0]
    #expect(node.position == Position(line: 1, column: 1))
    #expect(node["list"]?.elements?[0].position == Position(line: 3, column: 5))
    #expect(node["list"]?.elements?[1]["name"]?.position == Position(line: 4, column: 11))
    let second = try documents("---\n# one\nä: {b: c}\n")[0]
    #expect(second["ä"]?["b"]?.position == Position(line: 3, column: 8))
    #expect(errorMessage("{\"ä\": \"öö\" 1}") == "1:12: expected ',' or '}', found '1'")
    let third = try documents("{\n  \"a\": {\"b\": 1}\n}")[0]
    #expect(third["a"]?["b"]?.position == Position(line: 2, column: 14))
  }

  @Test("aliases and merge keys are resolved")
  func aliases() throws {
    #expect(
      try json("base: &b {x: 1, z: 2}\nd:\n  <<: *b\n  z: 3\nl: [*b, &t text, *t]\n")
        == "{\"base\":{\"x\":1,\"z\":2},\"d\":{\"x\":1,\"z\":3},\"l\":[{\"x\":1,\"z\":2},\"text\",\"text\"]}"
    )
    #expect(
      try json("a: &a {x: 1}\nb: &b {x: 2, z: 2}\nc: {<<: [*a, *b]}\n")
        == "{\"a\":{\"x\":1},\"b\":{\"x\":2,\"z\":2},\"c\":{\"x\":1,\"z\":2}}")
    #expect(
      errorMessage("d: {<<: 1}") == "1:9: only a map, or a list of maps, can be merged with <<")
  }

  @Test(
    "a malformed document is rejected with the position of the error",
    arguments: [
      ("a: 1\na: 2\n", "2:1: the name \"a\" occurs twice in this map"),
      ("{\"a\": 1, \"a\": 2}", "1:10: the name \"a\" occurs twice in this map"),
      ("1: a\n\"1\": b\n", "2:1: the name \"1\" occurs twice in this map"),
      ("a: *x\n", "1:4: the alias *x repeats nothing: there is no &x before it"),
      ("a: &x [*x]\n", "1:8: the alias *x stands inside of what it repeats"),
      ("a: 1\n---\nb: *x\n&x c: d", "3:4: the alias *x repeats nothing: there is no &x before it"),
      (
        "a:\n\tb: 1\n",
        "2:1: while scanning for the next token: found character that cannot start any token "
          + "(a tab cannot indent; text that begins with '@', '`' or '%' needs quotes)"
      ),
      ("a: [1, 2\nb: 3\n", "2:2: while parsing a flow sequence: did not find expected ',' or ']'"),
      ("a: \"x\n", "2:1: while scanning a quoted scalar: found unexpected end of stream"),
      ("? [a]\n: b\n", "1:3: a list cannot be a name in a map"),
      ("~: b\n", "1:1: null cannot be a name in a map"),
      ("a: .inf\n", "1:4: .inf is a number that JSON cannot hold; put it in quotes for text"),
      ("{\"a\": 1,\n \"b\": tru}", "2:7: expected a value, found a word that JSON does not have"),
      ("{\"a\": \"\\ud800\"}", "1:14: an escape is half of a character"),
      ("{\"a\": \"x", "1:9: a text is not closed"),
      ("{\"a\": 01}", "1:7: a number must not begin so"),
      ("{\"a\": 1e999}", "1:12: the number is too large"),
    ])
  func refused(text: ByteString, message: ByteString) {
    #expect(errorMessage(text) == message)
  }

  @Test("bytes that are not valid text are rejected")
  func encodings() {
    func message(_ bytes: Bytes) -> ByteString? {
      var reader = DocumentReader(bytes)
      do {
        while try reader.next() != nil {}
        return nil
      } catch {
        return "\(error.position): \(error.message)"
      }
    }
    #expect(
      message([0xff, 0xfe, 0, 0]) == "1:1: the text is UTF-32: save it as UTF-8")
    #expect(message([0x61, 0x3a, 0x20, 0xff])?.contains("the text is not UTF-8") == true)
    #expect(message([0x61, 0x3a, 0x20, 0x00])?.contains("the control character 0") == true)
    #expect(message([0x61, 0x3a, 0x20, 0xed, 0xa0, 0x80])?.contains("not UTF-8") == true)
    #expect(
      message(Bytes("{\"a\": \"".utf8) + [0xff] + Bytes("\"}".utf8))?.contains("UTF-8") == true)
  }

  @Test("exponential aliases are rejected at the expansion limits")
  func bombs() {
    var bomb = "a0: &a0 [lol, lol, lol, lol, lol, lol, lol, lol, lol, lol]\n"
    for level in 1...60 {
      let alias = "*a\(level - 1)"
      bomb +=
        "a\(level): &a\(level) [\(Array(repeating: alias, count: 10).joined(separator: ", "))]\n"
    }
    #expect(errorMessage(bomb)?.contains("aliases repeat more than 100000 parts") == true)
    let text =
      "a: &a \(ByteString(repeating: "x", count: 100_000))\nb: ["
      + ByteString(repeating: "*a, ", count: 1000) + "]"
    #expect(errorMessage(text)?.contains("8388608 bytes") == true)
    var merges = "m0: &m0 {a: 1, b: 2, c: 3, d: 4}\n"
    for level in 1...60 {
      merges +=
        "m\(level): &m\(level) {<<: [*m\(level - 1), *m\(level - 1)], x\(level): *m\(level - 1)}\n"
    }
    #expect(errorMessage(merges)?.contains("aliases repeat more") == true)
  }

  @Test("the levels that an alias repeats count against the depth limit")
  func deepAliases() {
    var limits = DocumentLimits()
    limits.depth = 5
    let anchors = "a: &a [[x], y]\nb: &b [*a, z]\n"
    #expect(errorMessage(anchors + "c: [*b]", limits: limits) == nil)
    #expect(
      errorMessage(anchors + "c: [[*b]]", limits: limits)
        == "3:6: maps and lists lie deeper than 5 levels")
  }

  @Test(
    "limits allow a value if they allow its JSON",
    arguments: ["1", "[]", "[1, 2]", #"{"a": {}}"#, #"{"a": [1, {"b": 2}], "c": 3}"#])
  func allowedValues(text: String) throws {
    let value = try Value(json: Bytes(text.utf8))
    var limits = DocumentLimits()
    for depth in 0...4 {
      for nodes in 0...7 {
        limits.depth = depth
        limits.nodes = nodes
        let isRead = (try? Value(json: value.json, limits: limits)) != nil
        #expect(limits.allow(value) == isRead, "\(depth) levels, \(nodes) nodes")
      }
    }
  }

  @Test("a document beyond a limit is refused")
  func limits() {
    var limits = DocumentLimits()
    limits.bytes = 100_000
    limits.nodes = 1000
    limits.depth = 50
    let deep = ByteString(repeating: "[", count: 60)
    #expect(errorMessage(deep, limits: limits) == "1:51: maps and lists lie deeper than 50 levels")
    #expect(errorMessage("{\"a\":" + deep, limits: limits)?.contains("deeper than 50") == true)
    #expect(
      errorMessage(ByteString(repeating: "- ", count: 60), limits: limits)?.contains("deeper")
        == true)
    #expect(
      errorMessage(ByteString(repeating: "- a\n", count: 2000), limits: limits)
        == "1000:3: the document has more than 1000 parts")
    #expect(
      errorMessage("a: " + ByteString(repeating: "x", count: 1_000_000), limits: limits)?
        .contains("longer than 100000 bytes") == true)
    #expect(
      errorMessage("{\"a\": \"" + ByteString(repeating: "x", count: 1_000_000), limits: limits)?
        .contains("longer than 100000 bytes") == true)
  }

  @Test("a scalar of 10 MB is read")
  func longScalars() throws {
    let long = ByteString(repeating: "x", count: 10_000_000)
    #expect(try documents("a: \"\(long)\"\n")[0]["a"]?.string?.utf8.count == 10_000_000)
  }

  @Test("the limit applies to each document, not to the stream")
  func streams() throws {
    var limits = DocumentLimits()
    limits.bytes = 100_000
    let one = "a: \(ByteString(repeating: "x", count: 1000))\n---\n"
    #expect(try documents(ByteString(repeating: one, count: 1000), limits: limits).count == 1001)
  }

  @Test("deep nesting is refused at the depth limit, and a long flat list is read")
  func depth() {
    for (opening, count) in [("{a: ", 50_000), ("[", 500_000), ("{\"a\":", 50_000), ("? ", 50_000)]
    {
      let found = errorMessage(ByteString(repeating: opening, count: count))
      #expect(found?.hasSuffix("deeper than 128 levels") == true, "\(opening): \(found ?? "")")
    }
    #expect(errorMessage("[" + ByteString(repeating: "a, ", count: 100_000) + "]") == nil)
  }
}
