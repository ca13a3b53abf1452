import KeelsonDocuments
import KeelsonPrimitives
import Testing

@Suite("The bytewise order of strings")
struct StringKeyTests {
  /// Short and long strings, some of which Swift stores differently than their length suggests.
  private static let texts: [ByteString] = {
    var texts = [
      "", "a", "ab", "ab\0", "ab\0c", "b", "é", "e\u{301}", "\u{1F600}", "\u{2028}",
      "terminationMess", "terminationMessage", "terminationMessagePath", "terminationMessagePolicy",
      "abcdefghijklmn", "abcdefghijklmno", "abcdefghijklmnop", "abcdefghijklmno\0",
      "zzzzzzzzzzzzzzz",
    ]
    for text in ["ab", "abcdefghijklmno", ""] {
      var long = text + ByteString(repeating: "x", count: 40)
      long.removeLast(40)
      texts.append(long)
    }
    return texts
  }()

  @Test("strings sort in the order of their bytes")
  func order() {
    for left in Self.texts {
      for right in Self.texts {
        let (first, second) = (Array(left.utf8), Array(right.utf8))
        #expect((left == right) == (first == second), "\(first) \(second)")
        #expect(
          (left < right) == first.lexicographicallyPrecedes(second),
          "\(first) \(second)")
        let (key, other) = (StringKey(left), StringKey(right))
        if key != other {
          #expect((key < other) == first.lexicographicallyPrecedes(second), "\(first) \(second)")
        } else {
          #expect(!key.isComplete || first == second, "\(first) \(second)")
        }
      }
    }
  }

  @Test("keys of all lengths sort like their bytes")
  func lengths() {
    let bytes = Array("abcdefghijklmnopq".utf8)
    for count in 0...15 {
      let prefix = ByteString(decoding: bytes[..<count])
      let fromBytes = StringKey(bytes.span, in: 0..<count)
      #expect(StringKey(prefix) == fromBytes)
      #expect(StringKey(prefix) < StringKey(prefix + "\0"))
      for index in 0..<count {
        var larger = Array(bytes[...index])
        larger[index] += 1
        #expect(StringKey(prefix) < StringKey(ByteString(decoding: larger)))
      }
    }
  }

  @Test("fields whose names share a prefix are found")
  func members() throws {
    let names = Self.texts.reduce(into: [ByteString]()) { names, text in
      if !names.contains(where: { $0 == text }) { names.append(text) }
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
