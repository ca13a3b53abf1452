import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonFieldManager

@Suite("Field managers")
struct FieldOwnershipTests {
  private static let gadgets: Schema = {
    var schema = Schema.kubernetes
    let properties = """
      {"size":{"type":"integer"},"plain":{"type":"array","items":{"type":"string"}},\
      "set":{"type":"array","x-kubernetes-list-type":"set","items":{"type":"string"}},\
      "parts":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["id","port"],\
      "items":{"type":"object","properties":{"id":{"type":"string"},"port":{"type":"integer","default":80},\
      "note":{"type":"string"}}}},"whole":{"type":"object","x-kubernetes-map-type":"atomic",\
      "additionalProperties":{"type":"string"}},"free":{"type":"object",\
      "x-kubernetes-preserve-unknown-fields":true}}
      """
    let definition = """
      {"spec":{"group":"a.example","names":{"kind":"Gadget","plural":"gadgets"},"versions":[{"name":"v1","subresources":{"status":{}},\
      "schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{"type":"object","properties":\(properties)},"status":{"type":"object",\
      "x-kubernetes-preserve-unknown-fields":true}}}}}]}}
      """
    schema.define(CustomSchema.types(of: try! Value(json: Bytes(definition.utf8))).map(\.1))
    return schema
  }()

  /// An object whose spec a test sets, and the writes to it.
  private struct Story {
    var apiVersion = "v1"
    var kind = "Pod"
    var object: Value?
    var minute = 0

    private var schema: SchemaType? { gadgets.type(apiVersion: apiVersion, kind: kind) }

    private func named(_ text: ByteString) -> Value {
      guard case .object(var object) = try! Value(json: Bytes(text.utf8)) else { return .null }
      object["apiVersion"] = .string(apiVersion)
      object["kind"] = .string(kind)
      var metadata = object["metadata"]?.object ?? Value.Object()
      metadata["name"] = "a"
      object["metadata"] = .object(metadata)
      return .object(object)
    }

    private mutating func now() -> ByteString {
      minute += 1
      return "2030-01-01T00:\(minute + 10):00Z"
    }

    mutating func write(_ text: ByteString, by manager: ByteString, subresource: ByteString = "") {
      var after = named(text)
      if after["metadata"]?["managedFields"] == nil, case .object(var root) = after,
        case .object(var metadata)? = root["metadata"]
      {
        metadata["managedFields"] = object?["metadata"]?["managedFields"]
        root["metadata"] = .object(metadata)
        after = .object(root)
      }
      object = FieldOwnership.recorded(
        after, replacing: object, manager: manager, subresource: subresource,
        apiVersion: apiVersion, time: now(), schema: schema)
    }

    /// Returns the error, if there is one.
    @discardableResult
    mutating func apply(_ text: ByteString, by manager: ByteString, force: Bool = false)
      -> ByteString?
    {
      do throws(APIError) {
        object = try FieldOwnership.applied(
          named(text), to: object, manager: manager, force: force, subresource: "",
          apiVersion: apiVersion, time: now(), schema: schema)
        return nil
      } catch {
        return "\(error.code) \(error.message)"
      }
    }

    /// The managers and their fields: `MANAGER(MINUTE) FIELDS`.
    var owners: [ByteString] {
      (object?["metadata"]?["managedFields"]?.elements ?? []).map { entry in
        let minute = entry["time"]?.string?.split(separator: ":")[1] ?? "-"
        return "\(entry["manager"]?.string ?? "")(\(minute)) \(entry["fieldsV1"]?.jsonText ?? "")"
      }
    }

    var spec: ByteString { object?["spec"]?.jsonText ?? "" }
  }

  @Test("a field's name may begin with an accent")
  func accents() throws {
    let fields = FieldSet(paths: [["data", "\u{301}a"], ["data", "\u{200d}"]])
    let written = try #require(fields.fieldsV1.object)
    #expect(FieldSet(fieldsV1: written).titles == fields.titles)
    #expect(fields.titles.count == 2)
  }

  @Test("remove nothing by applying the same empty map again")
  func emptyMapAppliedAgain() {
    var gadget = Story(apiVersion: "a.example/v1", kind: "Gadget")
    gadget.apply(#"{"spec":{}}"#, by: "one")
    // Defaults have no owner.
    let defaulted = Value.object(["set": .array([]), "size": 3])
    gadget.object = gadget.object?.with("spec", defaulted)

    #expect(gadget.apply(#"{"metadata":{"labels":{"a":"1"}},"spec":{}}"#, by: "one") == nil)
    #expect(gadget.object?["spec"] == defaulted)
  }

  @Test("own the fields that they wrote last")
  func updates() {
    var pod = Story()
    pod.write(
      #"{"metadata":{"labels":{"a":"1"}},"spec":{"containers":[{"name":"c","ports":[{"containerPort":80}]}]}}"#,
      by: "one")
    #expect(
      pod.owners == [
        #"one(11) {"f:metadata":{"f:labels":{".":{},"f:a":{}}},"f:spec":{"f:containers":{"#
          + #""k:{\"name\":\"c\"}":{".":{},"f:name":{},"f:ports":{".":{},"#
          + #""k:{\"containerPort\":80,\"protocol\":\"TCP\"}":{".":{},"f:containerPort":{}}},"#
          + #""f:resources":{}}}}}"#
      ])
    pod.write(#"{"metadata":{"labels":{"a":"2","b":"1"},"finalizers":["x/y"]}}"#, by: "two")
    #expect(
      pod.owners == [
        #"one(11) {"f:metadata":{"f:labels":{}}}"#,
        #"two(12) {"f:metadata":{"f:finalizers":{".":{},"v:\"x/y\"":{}},"f:labels":{"f:a":{},"f:b":{}}}}"#,
      ])
    // Removing a field gives no ownership.
    pod.write(#"{"metadata":{"labels":{"b":"1"}}}"#, by: "three")
    #expect(
      pod.owners == [
        #"one(11) {"f:metadata":{"f:labels":{}}}"#,
        #"two(12) {"f:metadata":{"f:labels":{"f:b":{}}}}"#,
      ])
  }

  @Test("follow a CRD's list and map types")
  func customResources() {
    var gadget = Story(apiVersion: "a.example/v1", kind: "Gadget")
    gadget.write(
      #"{"spec":{"plain":["a"],"set":["b"],"parts":[{"id":"c"}],"whole":{"d":"e"},"free":{"f":{"g":[1]}}}}"#,
      by: "one")
    #expect(
      gadget.owners == [
        #"one(11) {"f:spec":{".":{},"f:free":{".":{},"f:f":{".":{},"f:g":{}}},"#
          + #""f:parts":{".":{},"k:{\"id\":\"c\",\"port\":80}":{".":{},"f:id":{}}},"f:plain":{},"#
          + #""f:set":{".":{},"v:\"b\"":{}},"f:whole":{}}}"#
      ])
  }

  @Test("own status fields only by writing the status subresource")
  func status() {
    for (apiVersion, kind) in [("a.example/v1", "Gadget"), ("v1", "Pod")] {
      var object = Story(apiVersion: apiVersion, kind: kind)
      let text = #"{"metadata":{"labels":{"a":"b"}},"spec":{},"status":{"phase":"x"}}"#
      object.write(text, by: "one")
      #expect(!object.owners.joined().contains("status"))
      object.object = nil
      object.apply(text, by: "one")
      #expect(!object.owners.joined().contains("status"))
      object.write(
        #"{"metadata":{"labels":{"a":"b"}},"status":{"phase":"y"}}"#, by: "two",
        subresource: "status")
      #expect(object.owners.last == #"two(13) {"f:status":{"f:phase":{}}}"#)
    }
  }

  @Test("are no longer tracked once the list is emptied, until the next apply")
  func reset() {
    for empty in ["[]", "[{}]"] {
      var pod = Story()
      pod.write(#"{"metadata":{"labels":{"a":"1"}}}"#, by: "one")
      pod.write(#"{"metadata":{"labels":{"a":"2"},"managedFields":\#(empty)}}"#, by: "two")
      #expect(pod.object?["metadata"]?["managedFields"] == nil)
      pod.write(#"{"metadata":{"labels":{"a":"3"}}}"#, by: "three")
      #expect(pod.owners.isEmpty)
      pod.apply(#"{"metadata":{"labels":{"b":"1"}}}"#, by: "four")
      #expect(
        pod.owners == [
          #"four(14) {"f:metadata":{"f:labels":{"f:b":{}}}}"#,
          #"before-first-apply(14) {"f:metadata":{"f:labels":{".":{},"f:a":{}}}}"#,
        ])
    }
  }

  @Test("are merged when there are many")
  func manyManagers() {
    var pod = Story()
    var labels: [ByteString] = []
    for number in 0..<12 {
      labels.append(#""l\#(number)":"x""#)
      pod.write(#"{"metadata":{"labels":{\#(labels.joined(separator: ","))}}}"#, by: "m\(number)")
    }
    #expect(pod.owners.count == 10)
    #expect(
      pod.owners[0]
        == #"ancient-changes(13) {"f:metadata":{"f:labels":{".":{},"f:l0":{},"f:l1":{},"f:l2":{}}}}"#
    )
  }

  @Test("may share a field, and lose it to force")
  func conflicts() {
    var gadget = Story(apiVersion: "a.example/v1", kind: "Gadget")
    gadget.apply(#"{"spec":{"size":1,"set":["a"]}}"#, by: "one")
    #expect(gadget.apply(#"{"spec":{"size":1,"set":["b"]}}"#, by: "two") == nil)
    #expect(gadget.spec == #"{"set":["a","b"],"size":1}"#)
    #expect(
      gadget.apply(#"{"spec":{"size":2}}"#, by: "three")
        == "409 Apply failed with 2 conflicts: conflicts with \"one\":\n- .spec.size\n"
        + "conflicts with \"two\":\n- .spec.size")
    #expect(gadget.apply(#"{"spec":{"size":2}}"#, by: "three", force: true) == nil)
    #expect(
      gadget.owners == [
        #"one(11) {"f:spec":{"f:set":{"v:\"a\"":{}}}}"#,
        #"two(12) {"f:spec":{"f:set":{"v:\"b\"":{}}}}"#, #"three(14) {"f:spec":{"f:size":{}}}"#,
      ])
  }

  @Test("remove fields that they applied and no longer set, unless other managers own them")
  func abandonedFields() {
    var gadget = Story(apiVersion: "a.example/v1", kind: "Gadget")
    gadget.write(#"{"spec":{"parts":[{"id":"x","note":"y"}]}}"#, by: "writer")
    gadget.apply(
      #"{"spec":{"size":1,"whole":{"a":"b"},"parts":[{"id":"a","note":"1"},{"id":"b","note":"1"}]}}"#,
      by: "one")
    gadget.apply(#"{"spec":{"size":1,"parts":[{"id":"b","port":80}]}}"#, by: "two")
    gadget.apply(#"{"spec":{"parts":[{"id":"c"}]}}"#, by: "one")
    #expect(
      gadget.spec == #"{"parts":[{"id":"x","note":"y"},{"id":"b","port":80},{"id":"c"}],"size":1}"#)
    gadget.apply("{}", by: "one")
    gadget.apply("{}", by: "two")
    #expect(gadget.spec == #"{"parts":[{"id":"x","note":"y"}]}"#)
    #expect(gadget.owners.count == 1)
  }

  @Test("keep the order that was applied last")
  func order() {
    var gadget = Story(apiVersion: "a.example/v1", kind: "Gadget")
    gadget.write(#"{"spec":{"set":["a","b","c","d"]}}"#, by: "writer")
    gadget.apply(#"{"spec":{"set":["x","c","y","a","z"]}}"#, by: "one")
    #expect(gadget.spec == #"{"set":["b","x","c","d","y","a","z"]}"#)
  }

  @Test("need no force to move from client-side to server-side apply")
  func lastApplied() {
    let annotation = "kubectl.kubernetes.io/last-applied-configuration"
    let applied =
      #"{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"data\":{\"a\":\"1\",\"b\":\"1\"}}"#
    let object =
      #"{"data":{"a":"1","b":"2"},"metadata":{"annotations":{"\#(annotation)":"\#(applied)"}}}"#
    var map = Story(apiVersion: "v1", kind: "ConfigMap")
    map.write(object, by: "kubectl-client-side-apply")
    #expect(
      map.apply(#"{"data":{"a":"3","b":"3"}}"#, by: "kubectl")
        == "409 Apply failed with 1 conflict: conflict with \"kubectl-client-side-apply\" using v1: "
        + ".data.b")
    #expect(map.apply(#"{"data":{"a":"3"}}"#, by: "other")?.hasPrefix("409") == true)
    #expect(map.apply(#"{"data":{"a":"3"}}"#, by: "kubectl") == nil)
    #expect(
      map.object?["metadata"]?["annotations"]?[annotation]?.string
        == #"{"apiVersion":"v1","data":{"a":"3"},"kind":"ConfigMap","metadata":{"name":"a"}}"#
        + "\n")
  }

  @Test("leave an object as it was once they give up all that they applied")
  func appliedAndGivenUp() {
    var state: UInt64 = 1
    func random(_ count: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % count
    }
    func some(_ texts: [ByteString]) -> ByteString {
      texts.filter { _ in random(2) == 0 }.joined(separator: ",")
    }
    func spec() -> ByteString {
      let parts = ["a", "b", "c"].map { id in
        #"{"id":"\#(id)","port":\#(random(3))\#(random(2) == 0 ? "" : #","note":"x""#)}"#
      }
      let fields = some([
        #""plain":["a"]"#, #""set":[\#(some([#""a""#, #""b""#, #""c""#]))]"#,
        #""parts":[\#(some(parts))]"#, #""whole":{"a":"b"}"#,
        #""free":{\#(some([#""a":{"b":1}"#, #""c":[1]"#]))}"#,
      ])
      return #"{"spec":{"size":1\#(fields.isEmpty ? "" : ",")\#(fields)}}"#
    }
    for _ in 0..<200 {
      var gadget = Story(apiVersion: "a.example/v1", kind: "Gadget")
      gadget.write(spec(), by: "writer")
      let before = gadget
      let configuration = spec()
      #expect(gadget.apply(configuration, by: "one") == nil)
      let applied = gadget.object
      gadget.apply(configuration, by: "one")
      #expect(gadget.object == applied, "\(before.spec) and \(configuration)")
      gadget.apply("{}", by: "one")
      #expect(
        gadget.object?["spec"]?.unordered == before.object?["spec"]?.unordered,
        "\(before.spec) and \(configuration)")
      #expect(gadget.owners == before.owners, "\(before.spec) and \(configuration)")
    }
  }

  @Test(
    "must apply a configuration that fits the schema",
    arguments: [
      (#"{"x":1}"#, ".spec.x: field not declared in schema"),
      (#"{"size":"1"}"#, ".spec.size: expected numeric (int or float), got string"),
      (#"{"plain":[1]}"#, ".spec.plain[0]: expected string, got &value.valueUnstructured{Value:1}"),
      (#"{"plain":"a"}"#, ".spec.plain: expected list, got &{a}"),
      (#"{"whole":[]}"#, ".spec.whole: expected map, got &{[]}"),
      (
        #"{"set":["a","a"],"size":true}"#,
        "errors:\n  .spec.set: duplicate entries for key [=\"a\"]\n"
          + "  .spec.size: expected numeric (int or float), got bool"
      ),
      (
        #"{"parts":[{"id":"a"},{"port":80,"id":"a"}]}"#,
        ".spec.parts: duplicate entries for key [id=\"a\",port=80]"
      ),
      (
        #"{"parts":[1]}"#,
        ".spec.parts: element 0: associative list with keys may not have non-map elements"
      ),
    ])
  func misfits(spec: ByteString, errorMessage: ByteString) {
    var gadget = Story(apiVersion: "a.example/v1", kind: "Gadget")
    #expect(
      gadget.apply(#"{"spec":\#(spec)}"#, by: "one")
        == "500 failed to create typed patch object (/a; a.example/v1, Kind=Gadget): \(errorMessage)"
    )
  }

  @Test("may own list indexes that no list has")
  func places() {
    var map = Story(apiVersion: "v1", kind: "ConfigMap")
    let fields = #"{"i:-2":{},"i:\#(Int.max)":{}}"#
    map.write(
      #"{"metadata":{"managedFields":[{"manager":"one","operation":"Apply","apiVersion":"v1","#
        + #""fieldsType":"FieldsV1","fieldsV1":\#(fields)}]}}"#, by: "two")
    #expect(map.owners == ["one(-) \(fields)"])
  }

  @Test("with very many API versions are merged quickly", CPULimit(seconds: 60))
  func manyVersions() {
    let managers = (0..<20_000).map { number in
      #"{"manager":"m\#(number)","operation":"Update","apiVersion":"v\#(number)","#
        + #""fieldsType":"FieldsV1","fieldsV1":{"f:data":{"f:k\#(number)":{}}}}"#
    }
    var map = Story(apiVersion: "v1", kind: "ConfigMap")
    map.write(
      #"{"data":{"a":"b"},"metadata":{"managedFields":[\#(managers.joined(separator: ","))]}}"#,
      by: "one")
    // Two of them use the same version, and are merged.
    #expect(map.owners.count == 20_000)
  }

  @Test("keep their timestamps if nothing else has changed")
  func times() throws {
    var map = Story(apiVersion: "v1", kind: "ConfigMap")
    map.write(#"{"data":{"a":"1"}}"#, by: "one")
    let before = try #require(map.object)
    map.write(#"{"data":{"a":"2"}}"#, by: "one")
    let changed = try #require(map.object)
    #expect(FieldOwnership.keepingTimes(changed, of: before) == changed)
    map.write(#"{"data":{"a":"1"}}"#, by: "one")
    let same = try #require(map.object)
    #expect(same != before)
    #expect(FieldOwnership.keepingTimes(same, of: before) == before)
  }

  @Test("are found quickly, however many there are", CPULimit(seconds: 60))
  func bounds() {
    func data(_ value: Int) -> ByteString {
      (0..<10_000).map { #""k\#($0)":"\#(value)""# }.joined(separator: ",")
    }
    let managers = (0..<10_000).map { number in
      #"{"manager":"m\#(number)","operation":"Apply","apiVersion":"v1","fieldsType":"FieldsV1","#
        + #""fieldsV1":{"f:data":{"f:k\#(number)":{}}}}"#
    }
    var map = Story(apiVersion: "v1", kind: "ConfigMap")
    map.write(#"{"data":{\#(data(1))}}"#, by: "one")
    map.write(
      #"{"data":{\#(data(1))},"metadata":{"managedFields":[\#(managers.joined(separator: ","))]}}"#,
      by: "one")
    #expect(map.owners.count == 10_000)
    #expect(map.apply(#"{"data":{\#(data(2))}}"#, by: "two")?.hasPrefix("409") == true)
    #expect(map.apply(#"{"data":{\#(data(2))}}"#, by: "two", force: true) == nil)
    #expect(map.owners.count == 1)
  }
}

extension Value {
  /// The value as JSON, to compare and to show.
  var written: ByteString { ByteString(decoding: json) }

  /// The value with its lists sorted, and without empty fields. An empty list has no owner, and a list that was emptied
  /// becomes null.
  fileprivate var unordered: Value {
    switch self {
    case .array(let elements):
      .array(elements.map(\.unordered).sorted { $0.jsonText < $1.jsonText })
    case .object(let object):
      .object(
        Value.Object(
          ordered: object.members.map { .init($0.name, $0.value.unordered) }
            .filter { ![.null, .array([]), .emptyObject].contains($0.value) }))
    default: self
    }
  }
}
