import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonFieldManager

@Suite("Patches")
struct ObjectPatchTests {
  /// Returns the patched object as JSON, or the error's code and message.
  private func patched(
    _ kind: ObjectPatch.Kind, _ object: ByteString, _ patch: ByteString,
    _ type: ByteString = "Deployment"
  ) throws -> ByteString {
    let schema = Schema.kubernetes.type(
      apiVersion: type == "Deployment" ? "apps/v1" : "v1", kind: type)
    do throws(APIError) {
      return try ObjectPatch(kind, json(patch)).applied(to: json(object), schema: schema).jsonText
    } catch {
      return "\(error.code) \(error.message)"
    }
  }

  private static let patchFailed =
    "422 the server rejected our request due to an error in our request"

  @Test("that merge have the same effect as applying their fields one by one", arguments: 1...4)
  func members(seed: UInt64) throws {
    var count = 0
    for (place, type) in Schema.types.enumerated() where type.field(named: "spec") != nil {
      var maker = ObjectMaker(state: seed << 32 | UInt64(place))
      let object = maker.object(type)
      let patch = maker.changed(maker.changed(maker.object(type)))
      for (object, patch) in [(object, patch), (object["spec"], patch["spec"])] {
        guard let object = object?.object, let patch = patch?.object else { continue }
        let steps = try patch.members.reduce(object) { object, member in
          MergePatch.merged(try #require(Value.Object(unordered: [member])), into: object)
        }
        #expect(
          Value.object(MergePatch.merged(patch, into: object)).jsonText
            == Value.object(steps).jsonText, "\(type.name), seed \(seed)")
        count += 1
      }
    }
    #expect(count > 50)
  }

  @Test(
    "in JSON Patch format change one location per operation",
    arguments: [
      (#"[{"op":"add","path":"/b","value":1}]"#, #"{"a":[1,2,3],"b":1}"#),
      (#"[{"op":"add","path":"/a/1","value":9}]"#, #"{"a":[1,9,2,3]}"#),
      (#"[{"op":"add","path":"/a/-","value":9}]"#, #"{"a":[1,2,3,9]}"#),
      (#"[{"op":"add","path":"/a/3","value":9}]"#, #"{"a":[1,2,3,9]}"#),
      (#"[{"op":"add","path":"/a/-1","value":9}]"#, #"{"a":[1,2,3,9]}"#),
      (#"[{"op":"add","path":"/x~1y~0z","value":0}]"#, #"{"a":[1,2,3],"x/y~z":0}"#),
      (#"[{"op":"remove","path":"/a/0"}]"#, #"{"a":[2,3]}"#),
      (#"[{"op":"remove","path":"/a/-1"}]"#, #"{"a":[1,2]}"#),
      (#"[{"op":"replace","path":"/a/2","value":{}}]"#, #"{"a":[1,2,{}]}"#),
      (#"[{"op":"replace","path":"/b","value":1}]"#, #"{"a":[1,2,3],"b":1}"#),
      (#"[{"op":"replace","path":"","value":{"c":1}}]"#, #"{"c":1}"#),
      (#"[{"op":"move","from":"/a/0","path":"/a/2"}]"#, #"{"a":[2,3,1]}"#),
      (#"[{"op":"copy","from":"/a","path":"/a/0"}]"#, #"{"a":[[1,2,3],1,2,3]}"#),
      (#"[{"op":"test","path":"/a","value":[1,2,3]},{"op":"remove","path":"/a"}]"#, "{}"),
      (#"[{"op":"test","path":"/b","value":null}]"#, #"{"a":[1,2,3]}"#),
      ("[]", #"{"a":[1,2,3]}"#), ("null", #"{"a":[1,2,3]}"#),
    ])
  func steps(patch: ByteString, result: ByteString) throws {
    #expect(try patched(.json, #"{"a":[1,2,3]}"#, patch) == result)
  }

  @Test(
    "with an operation that fails change nothing",
    arguments: [
      #"[{"op":"add","path":"/b/c","value":1}]"#, #"[{"op":"add","path":"/a/4","value":1}]"#,
      #"[{"op":"add","path":"/a/x","value":1}]"#, #"[{"op":"add","path":"","value":{}}]"#,
      #"[{"op":"remove","path":"/b"}]"#, #"[{"op":"remove","path":"/a/3"}]"#,
      #"[{"op":"replace","path":"/a/3","value":1}]"#, #"[{"op":"replace","path":"","value":1}]"#,
      #"[{"op":"test","path":"/a/0","value":2}]"#, #"[{"op":"move","from":"/b","path":"/c"}]"#,
      #"[{"op":"move","from":"/a","path":"/a/0"}]"#, #"[{"op":"copy","path":"/b"}]"#,
      #"[{"op":"add","value":1}]"#, #"[{"op":"merge","path":"/a"}]"#, "[null]",
    ])
  func misfits(patch: ByteString) throws {
    #expect(try patched(.json, #"{"a":[1,2,3]}"#, patch) == Self.patchFailed)
  }

  @Test("of the wrong shape are rejected before anything is read")
  func shapes() throws {
    #expect(
      try patched(.json, "{}", #"["a"]"#)
        == "400 error decoding patch: json: cannot unmarshal string into Go value of type "
        + "handlers.jsonPatchOp")
    #expect(
      try patched(.json, "{}", #"[{"op":"add","path":1}]"#)
        == "400 error decoding patch: json: cannot unmarshal number into Go struct field "
        + "jsonPatchOp.path of type string")
    #expect(
      try patched(.merge, "{}", "[]")
        == "400 error decoding patch: json: cannot unmarshal array into Go value of type "
        + "map[string]interface {}")
    #expect(try patched(.merge, "{}", "null") == "400 Invalid JSON Patch")
    #expect(try patched(.strategic, "{}", "true").hasPrefix("400 json: cannot unmarshal bool"))
  }

  @Test("that exceed the limits are rejected", CPULimit(seconds: 60))
  func bounds() throws {
    func steps(_ step: ByteString, _ count: Int) -> ByteString {
      "[\(Array(repeating: step, count: count).joined(separator: ","))]"
    }
    let step = #"{"op":"add","path":"/a/0","value":1}"#
    #expect(
      try patched(.json, #"{"a":[]}"#, steps(step, 10_001))
        == "413 Request entity is too large: The allowed maximum operations in a JSON patch is "
        + "10000, got 10001")
    #expect(try patched(.json, #"{"a":[]}"#, steps(step, 10_000)).utf8.count == 20_007)
    // Each copy doubles the size.
    #expect(
      try patched(
        .json, #"{"a":["b"]}"#, steps(#"{"op":"copy","from":"/a","path":"/a/-"}"#, 50))
        == "413 Request entity is too large: the patch copies more than 3145728 bytes")
    #expect(
      try patched(.json, #"{"a":{}}"#, steps(#"{"op":"copy","from":"/a","path":"/a/b"}"#, 200))
        == "413 Request entity is too large: the patch puts more than 128 maps and lists into one "
        + "another")
    let long = "{\"a\":[\(Array(repeating: "0", count: 100_000).joined(separator: ","))]}"
    #expect(
      try patched(.json, long, steps(step, 10_000))
        == "413 Request entity is too large: the request \(WorkBudget.Limit.steps.predicate)")
  }

  @Test(
    "that merge have the shape of the object that they change",
    arguments: [
      (#"{"a":{"b":1,"c":2}}"#, #"{"a":{"c":null,"d":3}}"#, #"{"a":{"b":1,"d":3}}"#),
      (#"{"a":[1,2]}"#, #"{"a":[3]}"#, #"{"a":[3]}"#),
      (#"{"a":1}"#, #"{"a":{"b":null,"c":[{"d":null}]}}"#, #"{"a":{"c":[{}]}}"#),
      (#"{"a":1}"#, #"{"b":null}"#, #"{"a":1}"#), (#"{"a":{"b":1}}"#, #"{"a":[]}"#, #"{"a":[]}"#),
    ])
  func merges(object: ByteString, patch: ByteString, result: ByteString) throws {
    #expect(try patched(.merge, object, patch) == result)
  }

  @Test(
    "that are strategic merge lists by their elements' merge keys",
    arguments: [
      (#"[{"name":"c"}]"#, #"[{"name":"c"},{"image":"1","name":"a"},{"image":"2","name":"b"}]"#),
      (#"[{"name":"b","image":"3"}]"#, #"[{"image":"1","name":"a"},{"image":"3","name":"b"}]"#),
      (#"[{"name":"a","$patch":"delete"}]"#, #"[{"image":"2","name":"b"}]"#),
      (#"[{"name":"c"},{"$patch":"replace"}]"#, #"[{"name":"c"}]"#),
      (#"[{"name":"a","image":null}]"#, #"[{"name":"a"},{"image":"2","name":"b"}]"#),
      (#"[{"name":"a","$patch":"replace"}]"#, "[]"),
    ])
  func strategicLists(patch: ByteString, result: ByteString) throws {
    let object = #"{"spec":{"containers":[{"image":"1","name":"a"},{"image":"2","name":"b"}]}}"#
    #expect(
      try patched(.strategic, object, #"{"spec":{"containers":\#(patch)}}"#, "Pod")
        == #"{"spec":{"containers":\#(result)}}"#)
  }

  @Test(
    "follow their directives",
    arguments: [
      // The order of a list.
      (
        #"{"spec":{"volumes":[{"name":"a"},{"name":"b"},{"name":"c"}]}}"#,
        #"{"spec":{"$setElementOrder/volumes":[{"name":"d"},{"name":"c"},{"name":"a"}],"volumes":[{"name":"d"}]}}"#,
        #"{"spec":{"volumes":[{"name":"d"},{"name":"b"},{"name":"c"},{"name":"a"}]}}"#
      ),
      // Lists of scalars.
      (
        #"{"metadata":{"finalizers":["a/a","b/b"]}}"#,
        #"{"metadata":{"finalizers":["c/c","b/b"],"$deleteFromPrimitiveList/finalizers":["a/a"]}}"#,
        #"{"metadata":{"finalizers":["c/c","b/b"]}}"#
      ),
      // Mutually exclusive fields.
      (
        #"{"spec":{"volumes":[{"name":"a","emptyDir":{}}]}}"#,
        #"{"spec":{"volumes":[{"name":"a","hostPath":{"path":"/"},"$retainKeys":["name","hostPath"]}]}}"#,
        #"{"spec":{"volumes":[{"hostPath":{"path":"/"},"name":"a"}]}}"#
      ),
      (#"{"spec":{"a":1}}"#, #"{"spec":{"$patch":"replace","b":2}}"#, #"{"spec":{"b":2}}"#),
      (#"{"spec":{"a":1}}"#, #"{"spec":{"$patch":"delete"}}"#, #"{"spec":{}}"#),
      // Directives on absent fields have no effect.
      (#"{}"#, #"{"spec":{"$patch":"delete"}}"#, "{}"),
      (#"{}"#, #"{"spec":{"$retainKeys":["a"],"a":1,"b":null}}"#, #"{"spec":{"a":1}}"#),
    ])
  func directives(object: ByteString, patch: ByteString, result: ByteString) throws {
    #expect(try patched(.strategic, object, patch, "Pod") == result)
  }

  @Test(
    "with invalid directives are rejected with kube-apiserver's messages",
    arguments: [
      (#"{"$retainKeys":["a"],"b":1}"#, "400 invalid patch format of retainKeys"),
      (#"{"$patch":"merge"}"#, "500 unknown patch type: merge in map: map[$patch:merge]"),
      (
        #"{"volumes":[{"name":"a","$patch":"merge"}]}"#,
        "500 merging lists cannot yet be specified in the patch"
      ),
      (
        #"{"volumes":[{"emptyDir":{"medium":""},"items":[1,true,null]}]}"#,
        "500 map: map[emptyDir:map[medium:] items:[1 true <nil>]] does not contain declared merge key: name"
      ),
      (
        #"{"volumes":[{"name":"b"}],"$setElementOrder/volumes":[{"name":"a"}]}"#,
        "500 The order in patch list:\n[map[name:b]]\n doesn't match $setElementOrder list:\n[map[name:a]]\n"
      ),
      (
        #"{"$setElementOrder/volumes":{}}"#,
        "500 expected a []interface {}, but received a map[string]interface {}"
      ),
    ])
  func wrongDirectives(patch: ByteString, refusal: ByteString) throws {
    #expect(
      try patched(
        .strategic, #"{"spec":{"volumes":[{"name":"a"}]}}"#, #"{"spec":\#(patch)}"#, "Pod")
        == refusal)
  }

  @Test("with long lists are merged quickly", CPULimit(seconds: 60))
  func longLists() throws {
    func list(_ range: Range<Int>) -> ByteString {
      range.map { #"{"name":"n\#($0)"}"# }.joined(separator: ",")
    }
    let object = #"{"spec":{"volumes":[\#(list(0..<20_000))]}}"#
    let patch = #"{"spec":{"volumes":[\#(list(10_000..<30_000))]}}"#
    let result = #"{"spec":{"volumes":[\#(list(0..<30_000))]}}"#
    #expect(try patched(.strategic, object, patch, "Pod") == result)
    let schema = ValueSchema(Schema.kubernetes.type(apiVersion: "v1", kind: "Pod"))
    #expect(TypedValue.merged(json(patch), into: json(object), schema).jsonText == result)
  }
}
