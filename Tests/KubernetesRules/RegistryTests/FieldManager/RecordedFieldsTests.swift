import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonKinds

@Suite("Updates that take no field from another manager")
struct RecordedFieldsTests {
  @Test(
    "give the same managedFields as parsing all field sets, for any manager and change",
    arguments: 1...4)
  func changes(seed: UInt64) throws {
    var count = 0
    for type in Schema.types where type.hasMessage && type.field(named: "spec") != nil {
      guard let kind = type.kind, let place = type.builtInIndex else { continue }
      var maker = ObjectMaker(state: seed << 32 | UInt64(place))
      var object = ObjectDefaults.defaulted(maker.object(type), type)
      var managed = ManagedFields()
      func manager(_ name: ByteString, applies: Bool = false) -> ManagedFields.Manager {
        .init(name, applies: applies, apiVersion: kind.apiVersion, subresource: "")
      }
      for (round, name) in ["a", "m", "m", "m", "o", "m", "o", "m", "m", "o"].enumerated() {
        let new = ObjectDefaults.defaulted(maker.changed(object), type)
        let changes = FieldComparison(round == 1 ? .emptyObject : object, new, ValueSchema(type))
        let manager = manager(name, applies: round == 0)
        let time = "2030-01-01T00:00:0\(round)Z"
        let recorded = StoredManagedFields(managed.value)?.noting(changes, by: manager, time: time)
        managed.record(changes, by: manager, apiVersion: kind.apiVersion, time: time)
        if let recorded {
          count += 1
          #expect(
            managed.value == recorded, "\(kind), seed \(seed), round \(round)")
        }
        object = new
      }
    }
    #expect(count > 50)
  }
}
