import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonKinds

@Suite("The fields that a creator owns")
struct CreatorFieldsTests {
  @Test("are those that it sets, whatever the kind", arguments: 0..<4)
  func kinds(seed: UInt64) throws {
    var count = 0
    for type in Schema.types where type.hasMessage && type.field(named: "metadata") != nil {
      guard let kind = type.kind, let place = type.builtInIndex, ResetFields.areUsual(type)
      else { continue }
      var maker = ObjectMaker(state: seed << 32 | UInt64(place))
      let object = ObjectDefaults.defaulted(maker.object(type).with("status", nil), type)
      let recorded = FieldOwnership.recorded(
        object, replacing: nil, manager: "m", subresource: "", apiVersion: kind.apiVersion,
        time: "2030-01-01T00:00:00Z", schema: type, areDefaulted: true)
      let entry = recorded["metadata"]?["managedFields"]?.elements?.first
      let fields = CreatorFields.text(of: object, place, besides: FieldOwnership.emptyObject(type))
      #expect(fields.map(text) == entry?["fieldsV1"]?.jsonText, "\(kind): \(object.jsonText)")
      count += 1
    }
    #expect(count > 50)
  }

  @Test(
    "have list elements in the order of their encoded keys",
    arguments: [
      ["b", "a-b", "a", "a#", "A", ""], ["a", "a b", "a!"], ["a<", "a=", "aZ"],
      ["a\"", "a#", "aZ"],
      ["b", "a", "b"], ["é", "z"],
    ] as [[ByteString]])
  func order(names: [ByteString]) throws {
    let type = try #require(Schema.kubernetes.type(GroupVersionKind(apiVersion: "v1", kind: "Pod")))
    let containers = names.map { Value.object(["name": .string($0), "image": "i"]) }
    let pod = ObjectDefaults.defaulted(
      Value.emptyObject.with(path: ["spec", "containers"], .array(containers)), type)

    let recorded = FieldOwnership.recorded(
      pod, replacing: nil, manager: "m", subresource: "", apiVersion: "v1",
      time: "2030-01-01T00:00:00Z", schema: type, areDefaulted: true)
    let fields = CreatorFields.text(
      of: pod, try #require(type.builtInIndex), besides: FieldOwnership.emptyObject(type))

    let entry = recorded.list("metadata", "managedFields").first
    #expect(fields.map(text) == entry?["fieldsV1"]?.jsonText)
  }

  @Test("are stored with an object that has no apiVersion, like those that controllers create")
  func controllers() throws {
    let service = try #require(try ControlledCluster().get("v1", "Service", "kubernetes"))
    let fields = service.list("metadata", "managedFields").first?["fieldsV1"]
    #expect(fields?["f:metadata"] != nil)
    #expect(fields?["f:spec"] != nil)
  }
}
