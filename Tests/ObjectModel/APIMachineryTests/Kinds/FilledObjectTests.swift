import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonKinds
@testable import KeelsonSerialization

@Suite("Defaulted objects")
struct FilledObjectTests {
  /// Field ownership is computed from such objects without defaulting them again.
  @Test("have every field of the response form, except null ones", arguments: 1...10)
  func isComplete(seed: UInt64) {
    for (place, type) in Schema.types.enumerated() where type.kind != nil {
      var generator = ObjectGenerator(seed: seed * 10_000 + UInt64(place))
      let object = generator.object(type)
      let filled = ObjectDefaults.defaulted(object, type)
      #expect(
        filled.inResponseForm(type) == ResponseForm.completed(filled, type),
        "\(type.name), seed \(seed)")
    }
  }

  @Test("keep their storage when they are defaulted again", arguments: 1...4)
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
