import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonKinds
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Objects decoded on the fast path")
struct PlainObjectTests {
  /// Decodes JSON with the validating decoder; nil if that reports a problem.
  private func carefully(_ text: Bytes, as kind: GroupVersionKind) -> Value? {
    let body = try? ObjectBody(validating: text, .json, as: kind, kinds: .kubernetes, .warn)
    return body.flatMap { $0.warnings.isEmpty ? $0.object : nil }
  }

  @Test("equal those from the validating decoder", arguments: 0..<4)
  func kinds(seed: UInt64) throws {
    var count = 0
    for type in Schema.types {
      guard let kind = type.kind, let place = type.builtInIndex else { continue }
      var maker = ObjectMaker(state: seed << 32 | UInt64(place))
      let text = maker.object(type).json
      guard let object = ObjectBody.plain(text, as: kind, .kubernetes) else { continue }
      count += 1
      #expect(carefully(text, as: kind) == object, "\(kind) \(seed)")
    }
    #expect(count > 50)
  }

  @Test("are the same in protobuf", arguments: 0..<4)
  func binary(seed: UInt64) throws {
    var count = 0
    for type in Schema.types where type.hasMessage {
      guard let kind = type.kind, let place = type.builtInIndex else { continue }
      var maker = ObjectMaker(state: seed << 32 | UInt64(place))
      let filled = ObjectDefaults.defaulted(maker.object(type), type)
      guard let bytes = try? ObjectCodec.encode(filled, as: .protobuf).bytes,
        let object = Value(protobuf: bytes, fastPath: kind)
      else { continue }
      count += 1
      let body = try ObjectBody(validating: bytes, .protobuf, as: kind, kinds: .kubernetes, .warn)
      #expect(body.object == object, "\(kind) \(seed)")
    }
    #expect(count > 50)
  }

  @Test("are the same when a patch has changed them", arguments: 0..<4)
  func patched(seed: UInt64) throws {
    var count = 0
    for type in Schema.types where type.kind != nil {
      var maker = ObjectMaker(state: seed << 32 | UInt64(type.builtInIndex ?? 0))
      var object = maker.object(type)
      for round in 0..<8 {
        if let plain = object.read(fastPath: type) {
          count += 1
          var reader = FieldReader()
          let read = try? reader.read(OrderedValue(object), as: type)
          #expect(
            read == plain && reader.strictMessages.isEmpty,
            "\(type.name), seed \(seed), round \(round)")
        }
        object = maker.changed(object)
      }
    }
    #expect(count > 100)
  }

  @Test(
    "may have any field order, whitespace, nulls and escapes",
    arguments: [
      #" { "metadata" : { "name" : "a" , "creationTimestamp" : null } , "kind" : "Pod" } "#,
      #"{"spec":{"nodeName":"a\n\t\"\u00e9\\\/","hostNetwork":true,"priority":-7,"containers":[]}}"#,
      #"{"metadata":{"labels":{"b":"1","a":"2"},"annotations":{}},"spec":{"volumes":[{"name":"é"}]}}"#,
      #"{"spec":{"containers":[{"resources":{"limits":{"cpu":"1.5","memory":64}},"image":"x"}]}}"#,
      #"{"metadata":{"creationTimestamp":"2026-01-02T03:04:05Z"},"spec":{"priority":0}}"#,
      #"{"spec":{"containers":[{"livenessProbe":{"httpGet":{"port":"web"}},"ports":[{"containerPort":1}]}]}}"#,
    ])
  func plain(text: ByteString) throws {
    let kind = GroupVersionKind(apiVersion: "v1", kind: "Pod")
    let object = try #require(ObjectBody.plain(Bytes(text.utf8), as: kind, .kubernetes))
    #expect(carefully(Bytes(text.utf8), as: kind) == object)
    #expect(object["kind"] == "Pod" && object["apiVersion"] == "v1")
  }

  @Test(
    "exclude input that could be invalid or needs special handling",
    arguments: [
      "", "{", "[]", "null", "{}}", "{} x", #"{"a":1}"#, #"{"spec":{"a":1}}"#, #"{"spec":[]}"#,
      #"{"spec":{},"spec":{}}"#, #"{"spec":null,"spec":{}}"#, #"{"kind":"Node"}"#, #"{"kind":""}"#,
      #"{"apiVersion":"v2"}"#, #"{"metadata":{"labels":{"a":"1","a":"2"}}}"#,
      #"{"metadata":{"labels":{"a":null}}}"#, #"{"metadata":{"finalizers":[null]}}"#,
      #"{"metadata":{"name":"\ud800"}}"#, "{\"metadata\":{\"name\":\"a\n\"}}",
      #"{"metadata":{"name":"\x"}}"#, #"{"metadata":{"name":"a}}"#, #"{"metadata":{"name":1}}"#,
      #"{"metadata":{"creationTimestamp":"2026-01-02"}}"#,
      #"{"metadata":{"creationTimestamp":"2026-01-02T03:04:05.1Z"}}"#,
      #"{"metadata":{"creationTimestamp":"2026-13-02T03:04:05Z"}}"#,
      #"{"metadata":{"creationTimestamp":"2026-02-29T03:04:05Z"}}"#, #"{"spec":{"priority":1.0}}"#,
      #"{"spec":{"priority":1.5}}"#, #"{"spec":{"priority":1e2}}"#, #"{"spec":{"priority":01}}"#,
      #"{"spec":{"priority":3000000000}}"#, #"{"spec":{"priority":-}}"#,
      #"{"spec":{"hostNetwork":tru}}"#, #"{"spec":{"hostNetwork":"true"}}"#,
      #"{"spec":{"overhead":{"cpu":"x"}}}"#, #"{"spec":{"hostNetwork":true,}}"#,
      #"{"spec":{"priority":1 "hostNetwork":true}}"#, #"{"spec":{"priority" 1}}"#,
    ])
  func special(text: ByteString) {
    let kind = GroupVersionKind(apiVersion: "v1", kind: "Pod")
    #expect(ObjectBody.plain(Bytes(text.utf8), as: kind, .kubernetes) == nil)
  }

  @Test("are the same for custom resources", arguments: 0..<4)
  func custom(seed: UInt64) throws {
    var kinds = ResourceTable.kubernetes
    _ = kinds.define(Samples.definition)
    let kind = GroupVersionKind(apiVersion: "shop.example/v1", kind: "Gadget")
    let gadget = try yaml(
      "{apiVersion: shop.example/v1, kind: Gadget, metadata: {name: a, labels: {b: c}}, spec: {size: 1, color: red}}"
    )
    var maker = ObjectMaker(state: seed)
    let special: [ByteString] = [
      #"{"spec":{"size":1,"size":2}}"#, #"{"spec":{"size":1.0}}"#, #"{"spec":{"other":1}}"#,
      #"{"metadata":{"other":1}}"#, #"{"kind":null,"spec":{"color":"\u003c\n"}}"#, "[]",
    ]
    var count = 0
    for text in special.map({ Bytes($0.utf8) }) + (0..<100).map({ _ in maker.changed(gadget).json })
    {
      guard let object = ObjectBody.plain(text, as: kind, kinds) else { continue }
      count += 1
      let body = try ObjectBody(validating: text, .json, as: kind, kinds: kinds, .strict)
      #expect(body.object == object, "\(ByteString(decoding: text))")
    }
    #expect(count > 10)
  }
}
