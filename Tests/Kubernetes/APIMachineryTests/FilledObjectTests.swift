import Testing

@testable import APIMachinery
@testable import Documents
@testable import Kinds
@testable import Serialization

@Suite("Objects with the defaults of their kind")
struct FilledObjectTests {
  /// Who owns what is found out from such objects without filling them in again.
  @Test("lack nothing that an answer has, but for what is null there", arguments: 1...10)
  func isComplete(seed: UInt64) {
    for (place, type) in Schema.types.enumerated() where type.kind != nil {
      var generator = ObjectGenerator(seed: seed * 10_000 + UInt64(place))
      let object = generator.object(type)
      let filled = ObjectDefaults.defaulted(object, type)
      #expect(
        filled.inResponseForm(type).isIdentical(to: ResponseForm.completed(filled, type)),
        "\(type.name), seed \(seed)")
    }
  }

  @Test("lie where they lay when they are filled in again", arguments: 1...4)
  func isKept(seed: UInt64) throws {
    for (place, type) in Schema.types.enumerated() where type.kind != nil {
      var generator = ObjectGenerator(seed: seed * 10_000 + UInt64(place))
      let filled = ObjectDefaults.defaulted(generator.object(type), type)
      let again = ObjectDefaults.defaulted(filled, type)
      #expect(
        try again.object?.isCopy(of: #require(filled.object)) == true, "\(type.name), seed \(seed)")
    }
  }
}
