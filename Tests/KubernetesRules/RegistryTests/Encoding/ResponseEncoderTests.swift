import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonKinds
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Object responses")
struct ResponseEncoderTests {
  private static func writer(
    _ resource: ByteString, version: ByteString = "v1",
    _ form: ResponseFormat = ResponseFormat(.json),
    now: Int64 = 0
  ) -> ResponseEncoder {
    ResponseEncoder(Samples.type(resource), version: version, form: form, now: now)
  }

  @Test("have the fields of Go's structs in their order, and the resource version")
  func pod() throws {
    let received = try Self.writer("pods").responseBody(Samples.record(Samples.pod))
    #expect(
      text(received)
        == #"{"kind":"Pod","apiVersion":"v1","metadata":{"name":"p","namespace":"a","uid":"u","#
        + #""resourceVersion":"7","creationTimestamp":"2026-01-02T03:04:05Z","labels":{"app":"web","z":"1"}},"#
        + #""spec":{"containers":[{"name":"c","image":"\u003ci\u003e \u0026 \u2028","resources":{}}],"#
        + #""nodeName":"n1"},"status":{"phase":"Running"}}"# + "\n")
  }

  @Test("are the same from a value as from protobuf")
  func values() throws {
    let record = try Samples.record(Samples.pod)
    let writer = Self.writer("pods")
    var output = TextBuffer()
    ValueJSON.appendObject(
      try writer.value(record), try #require(writer.typeIndex), includesTypeMeta: true, to: &output)
    #expect(try output.bytes + [0x0a] == writer.responseBody(record))
  }

  @Test("have the defaults that their CRD has gained since they were written")
  func defaults() throws {
    let schema = json(
      #"{"type":"object","properties":{"spec":{"type":"object","properties":{"color":{"type":"string"},"#
        + #""size":{"type":"integer","default":4}}}}}"#)
    let version = Samples.definition.list("spec", "versions")[0]
      .with(path: ["schema", "openAPIV3Schema"], schema)
    var table = ResourceTable.kubernetes
    let defined = table.define(
      Samples.definition.with(path: ["spec", "versions"], .array([version])))
    let type = try #require(defined)
    let gadget = #"{"apiVersion":"shop.example/v1","kind":"Gadget","metadata":{"name":"g"},"#
    let record = StoredRecord(
      key: [], value: Bytes((gadget + #""spec":{"color":"red"}}"#).utf8), modRevision: Revision(7))
    let writer = ResponseEncoder(type, version: "v1", form: ResponseFormat(.json), now: 0)
    #expect(
      text(try writer.responseBody(record))
        == #"{"apiVersion":"shop.example/v1","kind":"Gadget","metadata":{"name":"g","#
        + #""resourceVersion":"7"},"spec":{"color":"red","size":4}}"# + "\n")
  }

  @Test("omit no zero in a field that may hold values of several types")
  func meantZeros() throws {
    let definition = Samples.definition.with(
      path: ["spec", "versions"],
      json(
        #"""
        [{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{
          "a":{"type":"string","default":""},"b":{"type":"boolean","default":false},
          "c":{"type":"integer","default":0,"enum":[0,1]},"d":{"additionalProperties":false}}}}}]
        """#))
    let received = text(ResponseFormat(.json).responseBody(definition))
    for field in [
      #""a":{"type":"string","default":""}"#, #""b":{"type":"boolean","default":false}"#,
      #""c":{"type":"integer","default":0,"enum":[0,1]}"#, #""d":{"additionalProperties":false}"#,
    ] {
      #expect(received.contains(field), "\(received)")
    }
    let pod = json(
      #"{"apiVersion":"v1","kind":"Pod","spec":{"containers":[{"livenessProbe":{"tcpSocket":{"port":""}}}]}}"#
    )
    #expect(text(ResponseFormat(.json).responseBody(pod)).contains(#""tcpSocket":{"port":""}"#))
  }

  @Test("may be about objects that are not stored")
  func unstored() throws {
    let object = json(Samples.pod)
    var form = ResponseFormat(.json)
    #expect(try Value(json: Self.writer("pods").responseBody(object)) == object)
    form.shape = .metadata(apiVersion: "meta.k8s.io/v1")
    let metadata = try Value(json: Self.writer("pods", form).responseBody(object))
    #expect(metadata["kind"] == "PartialObjectMetadata" && metadata["metadata"]?["name"] == "p")
    let review = json(
      #"{"apiVersion":"authorization.k8s.io/v1","kind":"SelfSubjectAccessReview","status":{"allowed":true}}"#
    )
    #expect(
      text(ResponseFormat(.json).responseBody(review))
        == #"{"kind":"SelfSubjectAccessReview","apiVersion":"authorization.k8s.io/v1","metadata":{},"#
        + #""spec":{},"status":{"allowed":true}}"# + "\n")
  }

  @Test("state the kind once for a list, and also for an embedded object")
  func kinds() {
    let list = json(
      #"{"apiVersion":"v1","kind":"ComponentStatusList","items":[{"metadata":{"name":"disk"}}]}"#)
    #expect(
      text(ResponseFormat(.json).responseBody(list))
        == #"{"kind":"ComponentStatusList","apiVersion":"v1","metadata":{},"#
        + #""items":[{"metadata":{"name":"disk"}}]}"# + "\n")
    let set = json(
      #"""
      {"apiVersion":"apps/v1","kind":"StatefulSet",
       "spec":{"volumeClaimTemplates":[{"metadata":{"name":"disk"}}]}}
      """#)
    #expect(
      text(ResponseFormat(.json).responseBody(set)).contains(
        #"[{"kind":"PersistentVolumeClaim","apiVersion":"v1","metadata":{"name":"disk"}"#))
  }

  @Test("that are not objects of the kind are the same in every representation")
  func others() throws {
    var form = ResponseFormat(.json)
    form.shape = .table(apiVersion: "meta.k8s.io/v1")
    #expect(form.shape.isTable && !ResponseFormat.Shape.whole.isTable)
    let status = APIError.unknownResource.status
    #expect(try json(text(Self.writer("pods", form).responseBody(status))) == status)
    let table = try json(text(Self.writer("pods", form).responseBody(json(Samples.pod))))
    #expect(table.list("rows")[0].list("cells").first == "p")
  }

  @Test("are valid YAML even with duplicate names or deep nesting")
  func oddities() throws {
    var record = try Samples.record(Samples.gadget)
    let deep = ByteString(repeating: "[", count: 95) + ByteString(repeating: "]", count: 95)
    record.value = Bytes(
      #"{"apiVersion":"shop.example/v1","kind":"Gadget","metadata":{"uid":"a","uid":"b","managedFields":\#(deep)}}"#
        .utf8)
    let received = try Self.writer("gadgets.shop.example", ResponseFormat(.yaml)).responseBody(
      record)
    #expect(text(received).contains("\n  uid: b\n"))
  }

  @Test("pass custom resources through, in each version")
  func gadget() throws {
    let record = try Samples.record(Samples.gadget)
    let expected =
      #""kind":"Gadget","metadata":{"labels":{"app":"web"},"name":"g","namespace":"a","resourceVersion":"7","#
      + #""uid":"u"}"#
    // The schema of v1beta1 declares no fields.
    for (version, spec) in [("v1", #","spec":{"color":"red","size":3}"#), ("v1beta1", "")] {
      let received = try Self.writer("gadgets.shop.example", version: version).responseBody(record)
      #expect(
        text(received) == #"{"apiVersion":"shop.example/\#(version)","# + expected + spec + "}\n")
    }
    // Characters that a browser treats as line ends are escaped, as elsewhere.
    var broken = record
    broken.value = Bytes(#"{"metadata":{},"apiVersion":"","spec":"\#u{2028}é\#u{2029}"}"#.utf8)
    #expect(
      text(try Self.writer("gadgets.shop.example").responseBody(broken)).contains(
        #""\u2028é\u2029""#))
    // Whitespace, another resource version and another field order are tolerated.
    var other = record
    other.value = Bytes(
      #"{"kind":"Gadget","metadata":{"uid":"u", "resourceVersion":"1","namespace":"a","name":"g","labels":{"app":"web"}},"apiVersion":"shop.example/v1","spec":{"size":3,"color":"red"}}"#
        .utf8)
    #expect(
      try Self.writer("gadgets.shop.example").responseBody(other)
        == Self.writer("gadgets.shop.example").responseBody(record))
  }

  @Test("pass protobuf through with its revision")
  func protobuf() throws {
    let record = try Samples.record(Samples.pod)
    let received = try Self.writer("pods", ResponseFormat(.protobuf)).responseBody(record)
    let object = try ObjectCodec.decode(received)
    #expect(object.issues.isEmpty)
    #expect(object.value["metadata"]?["resourceVersion"] == "7")
    #expect(try object.value == Value(json: Self.writer("pods").responseBody(record)))
  }

  @Test("are returned in the requested version")
  func versions() throws {
    let record = try Samples.record(
      #"""
      {"apiVersion":"autoscaling/v2","kind":"HorizontalPodAutoscaler",
       "metadata":{"name":"h","namespace":"a"},
       "spec":{"maxReplicas":3,"scaleTargetRef":{"kind":"Deployment","name":"d","apiVersion":"apps/v1"},
        "metrics":[{"type":"Pods","pods":{"metric":{"name":"m"},"target":{"type":"AverageValue","averageValue":"5"}}},
         {"type":"Resource","resource":{"name":"cpu","target":{"type":"Utilization","averageUtilization":50}}}]}}
      """#)
    let older = try Value(
      json: Self.writer("horizontalpodautoscalers.autoscaling", version: "v1").responseBody(record))
    #expect(older["spec"]?["targetCPUUtilizationPercentage"] == 50)
    #expect(
      older[path: "metadata", "annotations", "autoscaling.alpha.kubernetes.io/metrics"]
        == #"[{"type":"Pods","pods":{"metricName":"m","targetAverageValue":"5"}}]"#)
    let newer = StorageVersion.converted(older, to: "autoscaling/v2")
    #expect(newer["metadata"]?["annotations"] == nil)
    #expect(
      try newer["spec"]?["metrics"] == ObjectCodec.decode(record.value).value["spec"]?["metrics"])
  }

  @Test("are the same in whichever order the fields of a message come")
  func order() throws {
    let writer = Self.writer("pods")
    let record = try Samples.record(Samples.pod)
    let found = writer.stored?.content(of: record.value.span)
    let content = try #require(found)
    var fields: [Bytes] = []
    var place = content.lowerBound
    while place < content.upperBound {
      let start = place
      _ = try record.value.span.field(&place, until: content.upperBound)
      fields.append(Bytes(record.value[start..<place]))
    }
    var other = record
    other.value.replaceSubrange(content, with: Bytes(fields.reversed().joined()))
    #expect(fields.count == 3 && other.value != record.value)
    #expect(try writer.responseBody(other) == writer.responseBody(record))
  }

  @Test("fail for unreadable records")
  func damage() throws {
    var record = try Samples.record(Samples.pod)
    for length in 0..<record.value.count {
      var cut = record
      cut.value = Bytes(record.value.prefix(length))
      do {
        // A message truncated between two fields is an object with fewer fields.
        _ = try Value(json: Self.writer("pods").responseBody(cut))
      } catch let error as APIError {
        #expect(error.code == 500)
      }
    }
    // Corrupted bytes produce JSON or an error, and never a crash.
    var random: UInt64 = 0x9e37_79b9_7f4a_7c15
    let writer = Self.writer("pods")
    var responses = 0
    for _ in 0..<4000 {
      var other = record
      for _ in 0..<3 {
        random = random &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        let place = Int(truncatingIfNeeded: random >> 33) % (other.value.count - 4) + 4
        other.value[place] = UInt8(truncatingIfNeeded: random >> 24)
      }
      if let received = try? writer.responseBody(other) {
        #expect(throws: Never.self) { try Value(json: received) }
        responses += 1
      }
    }
    #expect(responses > 100)
    record.value = Bytes("k8s:enc:aescbc:v1:key:x".utf8)
    #expect(throws: APIError.self) { try Self.writer("pods").responseBody(record) }
  }

  @Test("are concatenated in lists")
  func lists() throws {
    let record = try Samples.record(Samples.gadget)
    let page = ListPage(revision: Revision(9), remaining: 1)
    func list(_ resource: ByteString, _ form: ResponseFormat, _ records: [StoredRecord]) throws
      -> Bytes
    {
      var output: Bytes = []
      let writer = Self.writer(resource, form)
      let count = try records.reduce(0) { try $0 + ListResponse.itemByteCount(of: $1, writer) }
      var list = ListResponse(writer, page, itemByteCount: count, to: &output)
      try list.append(records, to: &output)
      list.end(to: &output)
      return output
    }
    let gadgets = try list("gadgets.shop.example", ResponseFormat(.json), [record, record])
    let value = try Value(json: gadgets)
    #expect(value["kind"] == "GadgetList" && value["items"]?.elements?.count == 2)
    #expect(value["metadata"]?["remainingItemCount"] == 1)
    #expect(gadgets.starts(with: #"{"apiVersion":"shop.example/v1","items":[{"apiVersion""#.utf8))
    var pretty = ResponseFormat(.json)
    pretty.isPretty = true
    let pods = [try Samples.record(Samples.pod)]
    for records in [[], pods, pods + pods] {
      let plain = try Value(json: list("pods", ResponseFormat(.json), records))
      #expect(plain["kind"] == "PodList" && plain["items"]?.elements?.count == records.count)
      #expect(plain["items"]?.elements?.first?["kind"] == nil)
      #expect(try Value(json: list("pods", pretty, records)) == plain)
      let value = try yaml(text(list("pods", ResponseFormat(.yaml), records)))
      #expect(value == plain)
      let binary = try ObjectCodec.decode(list("pods", ResponseFormat(.protobuf), records)).value
      #expect(binary["items"]?.elements?.count ?? 0 == records.count)
    }
    #expect(
      try text(list("pods", pretty, []))
        == "{\n  \"kind\": \"PodList\",\n  \"apiVersion\": \"v1\",\n  \"metadata\": {\n    \"resourceVersion\": \"9\",\n    \"remainingItemCount\": 1\n  },\n  \"items\": []\n}"
    )
  }

  @Test("are the same in a list as individually, whichever parts the objects share")
  func alike() throws {
    let spec = #"""
      "spec":{"nodeName":"n1","containers":[{"name":"c","image":"a/b","env":[{"name":"A","value":"1"}]},
        {"name":"d","image":"a/b","env":[{"name":"A","value":"1"}]}],
       "tolerations":[{"key":"a","operator":"Exists"},{"key":"b","operator":"Exists"}]}
      """#
    let records = try (0..<12).map { number in
      let name = ["p", "q", "r"][number % 3]
      // Every fourth object differs.
      let rest = number % 4 == 3 ? #""status":{"phase":"Running"}"# : spec
      let object = #"{"apiVersion":"v1","kind":"Pod","metadata":{"name":"\#(name)"},\#(rest)}"#
      return try Samples.record(object, revision: Int64(number % 5 + 9))
    }
    let writer = Self.writer("pods")
    var items: [ByteString] = []
    for record in records {
      var item: Bytes = []
      try writer.appendWhole(record, includesTypeMeta: false, to: &item)
      items.append(text(item))
    }
    var output: Bytes = []
    try writer.appendItems(records, to: &output)
    #expect(text(output) == items.joined(separator: ","))
  }

  @Test("escape strings as Go does, at any offset")
  func texts() {
    for text in [
      "", "plain", "\"quoted\" \\ and so on", "a<b>&c", "\u{1}\t\n\r\u{8}\u{c}\u{1f}\u{7f}",
      "süß, 中文 \u{2028}\u{2029}\u{2027}",
      ByteString(repeating: "0123456789", count: 20) + "&", "é",
    ] {
      // Words are read where eight bytes are left, and single bytes at the end.
      for padding in 0...9 {
        let bytes = Bytes(text.utf8) + Bytes(repeating: 0x22, count: padding)
        var output = TextBuffer(capacity: 1)
        output.appendText(bytes.span, in: 0..<text.utf8.count)
        #expect(output.bytes == Value.string(text).goJSON)
      }
    }
    for byte in 0..<UInt8(0x80) {
      for place in 0..<17 {
        var bytes = Bytes(repeating: 0x61, count: 25)
        bytes[place] = byte
        var output = TextBuffer(capacity: 1)
        output.appendText(bytes.span, in: 0..<17)
        #expect(output.bytes == Value.string(text(Bytes(bytes[..<17]))).goJSON)
      }
    }
    var output = TextBuffer()
    output.appendText(([0x61, 0xff, 0x62] as Bytes).span, in: 0..<3)
    for number in [0, 7, -10, 123_456, Int64.max, Int64.min] { output.append(number: number) }
    #expect(
      text(output.bytes)
        == "\"a\u{fffd}b\"07-101234569223372036854775807-9223372036854775808")
    for count in 0...7 {
      var output = TextBuffer()
      let bytes = Bytes((0..<count).map { UInt8(251 - 40 * $0) })
      output.appendBase64(bytes.span, in: bytes.indices)
      #expect(text(output.bytes) == "\"\(Base64.encoded(bytes))\"")
    }
  }

  @Test("pass field sets through unchanged, but nothing that only looks like one")
  func fieldSets() {
    func isPlain(_ text: ByteString) -> Bool {
      let bytes = Bytes(text.utf8) + Bytes(repeating: 0x7d, count: 9)
      let isPlain = FieldSetJSON.isPlain(bytes.span, in: 0..<text.utf8.count)
      // The second call uses the cached result.
      for _ in 0..<2 {
        #expect(FieldSetCache.shared.include(bytes.span, in: 0..<text.utf8.count) == isPlain)
      }
      return isPlain
    }
    for text in [
      "{}", #"{"a":{}}"#, #"{"f:a":{".":{},"f:b":{}},"k:{\"name\":\"c\"}":{"d":{"e":{}}}}"#,
    ] { #expect(isPlain(text)) }
    for text in [
      "", "{", "}", "{}}", "{},", #"{"a":{}"#, #"{"a":{},}"#, #"{"a"}"#, #"{"a":1}"#, #"{ "a":{}}"#,
      #"{"a":{}}{}"#, #"{"a<b":{}}"#, #"{"ü":{}}"#, #"{"a\q":{}}"#, #"{a:{}}"#, #"{"a":{"b"}}"#,
      "[]",
    ] { #expect(!isPlain(text)) }
  }

  @Test("can be tables")
  func tables() throws {
    var form = ResponseFormat(.json)
    form.shape = .table(apiVersion: "meta.k8s.io/v1")
    form.rowObject = .none
    let gadget = try Samples.record(Samples.gadget)
    #expect(
      try text(Self.writer("gadgets.shop.example", form).responseBody(gadget))
        == #"{"kind":"Table","apiVersion":"meta.k8s.io/v1","metadata":{"resourceVersion":"7"},"columnDefinitions":["#
        + #"{"name":"Name","type":"string","format":"name","description":"","priority":0},"#
        + #"{"name":"Size","type":"integer","format":"","description":"Custom resource definition column (in JSONPath format): .spec.size","priority":0},"#
        + #"{"name":"Color","type":"string","format":"","description":"What it looks like.","priority":0}],"#
        + #""rows":[{"cells":["g",3,"red"],"object":null}]}"# + "\n")
  }

  @Test("can be watch events")
  func events() throws {
    let writer = Self.writer("pods")
    var output: Bytes = []
    try writer.appendEvent(
      .added, Samples.record(Samples.pod), isFirst: true, to: &output)
    writer.appendBookmark(revision: Revision(9), marksInitialEvents: true, to: &output)
    writer.appendError(.expiredWatch(Revision(1), oldest: Revision(2)), to: &output)
    let lines = text(output).split(separator: "\n").map { json(ByteString($0)) }
    #expect(lines.map { $0["type"] } == ["ADDED", "BOOKMARK", "ERROR"])
    #expect(lines[1][path: "object", "metadata", "resourceVersion"] == "9")
    #expect(lines[2][path: "object", "code"] == 410)
  }

  @Test(
    "include bookmarks in the requested format",
    arguments: ["pods", "gadgets.shop.example"])
  func bookmarks(_ resource: ByteString) throws {
    func bookmark(_ encoding: ObjectEncoding, _ shape: ResponseFormat.Shape) -> Bytes {
      var form = ResponseFormat(encoding)
      form.shape = shape
      var output: Bytes = []
      Self.writer(resource, form).appendBookmark(
        revision: Revision(9), marksInitialEvents: true, to: &output)
      return output
    }
    let metadata = json(
      #"{"resourceVersion": "9", "annotations": {"k8s.io/initial-events-end": "true"}}"#)
    let partial = json(text(bookmark(.json, .metadata(apiVersion: "meta.k8s.io/v1"))))
    #expect(partial["type"] == "BOOKMARK")
    #expect(partial[path: "object", "kind"] == "PartialObjectMetadata")
    #expect(partial[path: "object", "metadata"] == metadata)
    let table = json(text(bookmark(.json, .table(apiVersion: "meta.k8s.io/v1"))))["object"]
    #expect(table?["kind"] == "Table")
    #expect(table?.list("rows").first?[path: "object", "metadata"] == metadata)
    if resource == "pods" {
      let binary = text(bookmark(.protobuf, .metadata(apiVersion: "meta.k8s.io/v1")))
      #expect(binary.contains("PartialObjectMetadata") && !binary.contains("Pod"))
    }
  }
}
