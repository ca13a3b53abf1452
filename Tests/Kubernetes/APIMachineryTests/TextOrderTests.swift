import Testing

@testable import Documents

@Suite("The order of texts")
struct TextOrderTests {
  /// Short and long ones, some of which Swift keeps otherwise than their length suggests.
  private static let texts: [String] = {
    var texts = [
      "", "a", "ab", "ab\0", "ab\0c", "b", "é", "e\u{301}", "\u{1F600}", "\u{2028}",
      "terminationMess", "terminationMessage", "terminationMessagePath", "terminationMessagePolicy",
      "abcdefghijklmn", "abcdefghijklmno", "abcdefghijklmnop", "abcdefghijklmno\0",
      "zzzzzzzzzzzzzzz",
    ]
    for text in ["ab", "abcdefghijklmno", ""] {
      var long = text + String(repeating: "x", count: 40)
      long.removeLast(40)
      texts.append(long)
    }
    return texts
  }()

  @Test("texts come in the order of their bytes")
  func order() {
    for left in Self.texts {
      for right in Self.texts {
        let (first, second) = (Array(left.utf8), Array(right.utf8))
        #expect(isSame(left, right) == (first == second), "\(first) \(second)")
        #expect(
          isOrdered(left, before: right) == first.lexicographicallyPrecedes(second),
          "\(first) \(second)")
        let (key, other) = (TextKey(left), TextKey(right))
        if key != other {
          #expect((key < other) == first.lexicographicallyPrecedes(second), "\(first) \(second)")
        } else {
          #expect(!key.isWhole || first == second, "\(first) \(second)")
        }
      }
    }
  }

  @Test("the words of short texts are those that this version of Swift has")
  func layout() {
    #expect(TextKey(short: "metadata") != nil)
    #expect(TextKey(short: "terminationMessagePath") == nil)
  }

  @Test("the key of a text in memory is its own")
  func places() {
    unsafe Self.texts.withUnsafeBufferPointer { texts in
      for place in texts.indices {
        let key = unsafe TextKey(at: texts.baseAddress! + place)
        #expect(unsafe key == TextKey(texts[place]))
      }
    }
    TextKey.checkLayout()
  }

  @Test("members are found whose names begin alike")
  func members() throws {
    let names = Self.texts.reduce(into: [String]()) { names, text in
      if !names.contains(where: { isSame($0, text) }) { names.append(text) }
    }
    let members = names.enumerated().map {
      Value.Object.Member($0.element, .integer(Int64($0.offset)))
    }
    var object = try #require(Value.Object(unordered: members.reversed()))
    for member in members { #expect(object[member.name] == member.value) }
    #expect(object["terminationMessageP"] == nil)
    for member in members { object[member.name] = nil }
    #expect(object.isEmpty)
    #expect(Value.Object(unordered: members + [members[3]]) == nil)
  }
}
