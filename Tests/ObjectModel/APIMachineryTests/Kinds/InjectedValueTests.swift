import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonKinds
@testable import KeelsonSerialization

@Suite("Values that the server injects into all pods")
struct InjectedValueTests {
  @Test("are valid, have all defaults, and are decoded and encoded like any others")
  func parts() throws {
    #expect(InjectedValue.all.count == 3)
    for part in InjectedValue.all {
      let type = SchemaType(kubernetes: part.type)
      // A copy has other storage, so it is not recognized as an injected value.
      let copy = try Value(json: part.value.json)
      let object = try #require(copy.object)
      #expect(InjectedValue.find(object, part.type) == nil)
      var checker = RuleChecker(root: copy, kind: "/Pod", rules: Strategies.validation)
      checker.check(copy, .structure(type))
      #expect(checker.errors == [])
      var encoder = MessageEncoder()
      #expect(try encoder.message(copy, as: type) == part.message)
      var decoder = MessageDecoder(part.message)
      let read = try decoder.object(type, in: part.message.indices)
      #expect(Value.object(read) == part.value)
      #expect(ObjectDefaults.defaulted(copy, type) == part.value)
    }
  }
}
