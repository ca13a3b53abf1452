import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonKinds
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Reads that decode only a part of an object")
struct ReadShortcutTests {
  private static let meta: ByteString = "meta.k8s.io/v1"
  private static let selectors: [ByteString] = [
    "labelSelector=a", "labelSelector=a!=a", "labelSelector=a=a,!b", "labelSelector=app=web",
    "labelSelector=a,b!=1,c!=1,d!=1,e!=1,f!=1,g!=1,h!=1,i!=1", "fieldSelector=metadata.name=a",
  ]

  /// Writes JSON as any client of the etcd API may.
  private struct Writer {
    var random: SplitMix64
    /// One in this many objects is shuffled, and one in this many names has an escape.
    var rarity: UInt64

    mutating func chance(_ part: UInt64) -> Bool { random.next() % part == 0 }

    mutating func pick<Choice>(_ choices: [Choice]) -> Choice {
      choices[Int(random.next() % UInt64(choices.count))]
    }

    mutating func bytes(_ value: Value) -> Bytes {
      var parts: [Bytes] = []
      switch value {
      case .array(let elements):
        for element in elements { parts.append(bytes(element)) }
        return [0x5b] + Bytes(parts.joined(separator: [0x2c])) + [0x5d]
      case .object(let object):
        var members = object.members
        if chance(rarity) { members.shuffle(using: &random) }
        for member in members {
          var name = Value.string(member.name).json
          if name[1] > 0x60, name[1] < 0x7b, chance(4 * rarity) {
            name.replaceSubrange(1...1, with: Bytes(("\\u00" + String(name[1], radix: 16)).utf8))
          }
          let colon: Bytes = chance(8 * rarity) ? [0x3a, 0x20] : [0x3a]
          parts.append(name + colon + bytes(member.value))
        }
        return [0x7b] + Bytes(parts.joined(separator: [0x2c])) + [0x7d]
      default: return chance(2) ? value.json : value.goJSON
      }
    }
  }

  /// Returns two revisions of a CRD. The second prunes `old`, and defaults `color` and `status`.
  private static func gadgetTypes() throws -> [ResourceType] {
    let free: ByteString = "{type: object, x-kubernetes-preserve-unknown-fields: true}"
    let properties: [ByteString] = [
      "spec: \(free), status: \(free)",
      "spec: {type: object, properties: {size: {type: integer}, color: {type: string, default: red}}}, "
        + "status: {type: object, default: {}, x-kubernetes-preserve-unknown-fields: true, "
        + "properties: {phase: {type: string, default: new}}}",
    ]
    let paths: [ByteString] = [
      ".spec.color", ".spec.old", ".spec", ".status.phase", ".metadata.labels.a", "..size",
      ".status.conditions[?(@.type==\"Ready\")].status", ".metadata.resourceVersion",
    ]
    var types: [ResourceType] = []
    for (index, text) in properties.enumerated() {
      for chosen in [paths.filter { $0 != "..size" }, [paths[index]], paths] {
        let columns = chosen.map {
          Value.object(["name": "c", "type": "string", "jsonPath": .string($0)])
        }
        let schema = try yaml("{type: object, properties: {data: {type: string}, \(text)}}")
        let version = Samples.definition.list("spec", "versions")[0]
          .with(path: ["schema", "openAPIV3Schema"], schema)
          .with("additionalPrinterColumns", .array(columns))
        var table = ResourceTable.kubernetes
        let type = table.define(
          Samples.definition.with(path: ["spec", "versions"], .array([version])))
        types.append(try #require(type))
      }
    }
    return types
  }

  private static func metadata(_ writer: inout Writer, _ maker: inout ObjectMaker) -> Value {
    let sets = [
      json(#"{"f:a":{},"f:a-b":{"k:{\"n\":\"a\"}":{".":{}},"k:{\"n\":\"a-b\"}":{}}}"#),
      json(#"{"f:<":{},"f:\u00e9":{}}"#), json("{}"),
    ]
    var entries: [Value] = []
    for _ in 0..<writer.pick([0, 1, 3]) {
      entries.append(
        json(#"{"manager":"m","operation":"Apply","time":"2030-01-01T00:00:00Z"}"#)
          .with("fieldsV1", writer.pick([sets[0], sets[0], sets[1], sets[2]])))
    }
    // The lengths put the metadata before, across and behind the prefixes that are searched first.
    let padding = ByteString(repeating: "x", count: writer.pick([0, 0, 900, 3_900, 4_020, 70_000]))
    return maker.object(SchemaType(kubernetes: ResponseLayout.metadataType))
      .with("managedFields", entries.isEmpty ? nil : .array(entries))
      .with(path: ["annotations", "padding"], .string(padding))
  }

  @Test("leave the stored version, and labels that are not strings, visible to an index")
  func indexedLabels() throws {
    let conversion = json(
      #"{"strategy":"Webhook","webhook":{"clientConfig":{"url":"https://127.0.0.1/"},"conversionReviewVersions":["v1"]}}"#
    )
    let crd = Samples.definition.with(path: ["spec", "conversion"], conversion)
    let type = try #require(ResourceType(crd: crd))
    let query = QueryParameters("labelSelector=a=")
    let selector = try ListOptions(query, type, version: "v1").selector
    let cases: [(version: ByteString, labels: ByteString, content: SelectorField.Content)] = [
      ("v1", #"{"a":""}"#, .value([])), ("v1", #"{"b":""}"#, .absent),
      ("v1", #"{"a":1}"#, .undecodable), ("v2", #"{"b":""}"#, .undecodable),
    ]
    for (version, labels, content) in cases {
      let object = json(
        #"{"apiVersion":"shop.example/\#(version)","metadata":{"labels":\#(labels)}}"#)
      let value = object.json
      let found = selector.equalities[0].field.content(of: value.span)
      let matches = selector.matches(stored: value.span)
      #expect(found == content)
      #expect(matches == selector.matches(object))
    }
  }

  /// Compares a row that is used again later with one that is encoded then.
  private static func compareLaterRows(
    of record: StoredRecord, _ first: ResponseEncoder, version: ByteString, _ comment: Comment
  ) throws {
    let row = try first.row(of: record)
    for now: Int64 in row.isReusable ? [0, 1_893_456_100, 1_900_000_000, 4_000_000_000] : [0] {
      let writer = ResponseEncoder(first.type, version: version, form: first.form, now: now)
      var reused = Bytes()
      var encoded = Bytes()
      row.append(in: try #require(writer.table).context, to: &reused)
      try writer.appendRow(record, to: &encoded)
      #expect(text(reused) == text(encoded), comment)
    }
  }

  @Test("use a row again only if each cell that depends on the time is just an age")
  func reusableRows() throws {
    var form = ResponseFormat(.json)
    form.shape = .table(apiVersion: Self.meta)
    let writer = ResponseEncoder(Samples.type("pods"), version: "v1", form: form, now: 0)
    let pod = json(Samples.pod)
      .with(path: ["metadata", "creationTimestamp"], "2030-01-01T00:00:00Z")
    let record = try Samples.record(pod.jsonText)
    #expect(try writer.row(of: record).ages?.count == 1)
    try Self.compareLaterRows(of: record, writer, version: "v1", "a pod")

    let status = json(
      #"""
      {"containerStatuses":[{"name":"c","restartCount":1,
       "lastState":{"terminated":{"finishedAt":"2030-01-01T00:00:00Z"}}}]}
      """#)
    let restarted = try Samples.record(pod.with("status", status).jsonText)
    #expect(try !writer.row(of: restarted).isReusable)
  }

  @Test("do not use a row again with other columns or another schema")
  func rowVariants() throws {
    var form = ResponseFormat(.json)
    form.shape = .table(apiVersion: Self.meta)
    let variants = try Self.gadgetTypes().map {
      ResponseEncoder($0, version: "v1", form: form, now: 0).rowVariant
    }
    #expect(Set(variants).count == variants.count)
  }

  /// Compares each shortcut with what the whole decoded object gives.
  private static func compare(_ value: Bytes, _ type: ResourceType, _ comment: Comment) throws {
    let stored = ResourceTable.groupAndVersion(type.storageVersion).version
    let version = type.isStoredAsProtobuf ? stored : type.versions[0]
    let apiVersion = type.apiVersion(version)
    let record = StoredRecord(key: [], value: value, modRevision: Revision(7))
    let object = try record.object(type, in: apiVersion)

    let fields: [ByteString] = type.isCustom ? ["fieldSelector=spec.color=red"] : []
    for query in selectors + fields {
      let selector = try ListOptions(QueryParameters(query), type, version: version).selector
      #expect(selector.matches(record) == selector.matches(object), comment)
      for (field, values) in selector.equalities where selector.matches(object) {
        #expect(field.content(of: value.span) == .value(values[0]), comment)
      }
    }

    var form = ResponseFormat(.json)
    form.shape = .table(apiVersion: meta)
    var writer = ResponseEncoder(type, version: version, form: form, now: 0)
    let table = try #require(writer.table)
    var (short, full) = (Bytes(), Bytes())
    table.appendCells(
      try record.object(type, in: apiVersion, readAs: table.decode(record)), to: &short)
    table.appendCells(object, to: &full)
    #expect(text(short) == text(full), comment)
    var shortened = record
    shortened.value = writer.shortened(value.span) ?? value
    #expect(try writer.responseBody(shortened) == writer.responseBody(record), comment)
    try compareLaterRows(of: record, writer, version: version, comment)

    form.shape = .metadata(apiVersion: meta)
    writer = ResponseEncoder(type, version: version, form: form, now: 0)
    shortened.value = writer.shortened(value.span) ?? value
    var expected = TextBuffer()
    ValueJSON.appendObject(
      object["metadata"] ?? .emptyObject, ResponseLayout.metadataType, includesTypeMeta: false,
      to: &expected)
    let head: ByteString =
      #"{"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/v1","metadata":"#
    let body = head + text(expected.bytes) + "}\n"
    #expect(text(try writer.responseBody(shortened)) == body, comment)

    if type.isCustom {
      // Stored JSON is passed through, with its order and escapes.
      writer = ResponseEncoder(type, version: version, form: ResponseFormat(.json), now: 0)
      let first = try writer.responseBody(record)
      #expect(try Value(json: first) == object, comment)
      // The second read uses what the first has found.
      #expect(try writer.responseBody(record) == first, comment)
    } else {
      form.encoding = .protobuf
      writer = ResponseEncoder(type, version: version, form: form, now: 0)
      // Stored protobuf is passed through, with its empty fields.
      let whole =
        try type.isStoredAsProtobuf ? value : ObjectCodec.encode(object, as: .protobuf).bytes
      let message = try VersionedMessage(
        whole.span, StorageEnvelope(whole).content, revision: Revision(7), isWhole: false)
      (short, full) = ([], [])
      try writer.appendItem(shortened, to: &short)
      message.appendItem(whole.span, to: &full)
      #expect(short == full, comment)

      short = []
      let isCopied = writer.appendItem(value.span, at: Revision(7), to: &short)
      #expect(isCopied == type.isStoredAsProtobuf, comment)
      #expect(!isCopied || short == full, comment)
    }
  }

  @Test(
    "give the same for custom resources, however they were written",
    arguments: TestSettings.seeds(2, long: 10))
  func custom(seed: UInt64) throws {
    let types = try Self.gadgetTypes()
    var maker = ObjectMaker(state: seed)
    var writer = Writer(random: SplitMix64(seed: seed), rarity: 1)
    let content = json(
      #"""
      {"apiVersion":"shop.example/v1","kind":"Gadget","spec":{"size":3,"color":"<\u00e9\"","old":1.5},
       "status":{"conditions":[{"type":"Ready","status":"True"}],"phase":"up"}}
      """#)
    for round in 0..<100 {
      writer.rarity = writer.pick([2, 10, 1_000_000])
      let varied = writer.chance(2) ? content : maker.changed(content)
      let object = varied.with("apiVersion", "shop.example/v1").with("kind", "Gadget")
        .with("metadata", Self.metadata(&writer, &maker))
        .with("data", writer.chance(5) ? .string(ByteString(repeating: "d", count: 20_000)) : nil)
      // The same revision is read before and after a change of its CRD.
      let value = writer.bytes(object)
      for type in [writer.pick(types), writer.pick(types)] {
        try Self.compare(value, type, "seed \(seed), round \(round)")
      }
    }
  }

  @Test("give the same for every built-in kind", arguments: TestSettings.seeds(1, long: 10))
  func builtIn(seed: UInt64) throws {
    var maker = ObjectMaker(state: seed)
    var writer = Writer(random: SplitMix64(seed: seed), rarity: 10)
    var kinds: Set<ByteString> = []
    for type in ResourceTable.kubernetes.types {
      // Some alpha and beta kinds have no message, and CRDs are stored in a version that has no schema.
      let version = type.apiVersion(type.versions[0])
      guard let served = Schema.kubernetes.type(apiVersion: version, kind: type.kind),
        served.hasMessage
      else { continue }
      kinds.insert(type.kind)
      let made = maker.object(type.storageSchema ?? served)
      let object = made.with("metadata", Self.metadata(&writer, &maker))
      let value = try ObjectCodec.encodeForStorage(object, type).bytes
      try Self.compare(value, type, "seed \(seed), \(type.kind)")
    }
    #expect(kinds.count > 55 && kinds.contains("CustomResourceDefinition"))
  }

  @Test("copy nothing but the metadata for a metadata list")
  func shortening() throws {
    var form = ResponseFormat(.json)
    form.shape = .metadataList(apiVersion: Self.meta)
    let long = Value.string(ByteString(repeating: "a", count: 500_000))
    for (type, path) in [("pods", ["spec", "hostname"]), ("gadgets", ["spec", "color"])]
      as [(ByteString, [ByteString])]
    {
      let object = json(type == "pods" ? Samples.pod : Samples.gadget).with(path: path[...], long)
      let value = try Samples.record(object.jsonText).value
      let writer = ResponseEncoder(Samples.type(type), version: "v1", form: form, now: 0)
      let shortened = writer.shortened(value.span) ?? value
      #expect(shortened.count < 200)
    }
  }

  @Test("copy no binary data for a table")
  func binaryData() throws {
    var form = ResponseFormat(.json)
    form.shape = .table(apiVersion: Self.meta)
    let long = Value.string(ByteString(repeating: "a", count: 40_000))
    let secret = json(#"{"apiVersion":"v1","kind":"Secret","metadata":{"name":"s"},"type":"t"}"#)
      .with("data", .object(["a": long, "b": "", "c": long]))
    let record = try Samples.record(secret.jsonText)
    var writer = ResponseEncoder(Samples.type("secrets"), version: "v1", form: form, now: 0)
    var shortened = record
    shortened.value = writer.shortened(record.value.span) ?? record.value
    #expect(shortened.value.count < 200)
    #expect(try writer.responseBody(shortened) == writer.responseBody(record))

    form.rowObject = .whole
    writer = ResponseEncoder(writer.type, version: "v1", form: form, now: 0)
    let whole = writer.shortened(record.value.span)
    #expect(whole == nil)
  }

  @Test("set the resourceVersion of a custom resource wherever it belongs")
  func resourceVersion() throws {
    let writer = ResponseEncoder(
      try Self.gadgetTypes()[0], version: "v1", form: ResponseFormat(.json), now: 0)
    func object(_ metadata: ByteString) -> ByteString {
      #"{"metadata":{\#(metadata)},"apiVersion":"shop.example/v1","kind":"Gadget"}"#
    }
    let version: ByteString = #""resourceVersion":"7""#
    let cases: [(stored: ByteString, served: ByteString)] = [
      ("", version), (#""name":"a""#, #""name":"a",\#(version)"#),
      (#""uid":"u""#, #"\#(version),"uid":"u""#),
      (#""uid":"u","resourceVersion":"1","name":"a""#, #""uid":"u",\#(version),"name":"a""#),
    ]
    for (stored, served) in cases {
      let value = Bytes(object(stored).utf8)
      let record = StoredRecord(key: [], value: value, modRevision: Revision(7))
      #expect(text(try writer.responseBody(record)) == object(served) + "\n")
    }
  }

  @Test("recognize names and versions that have escape sequences")
  func escapes() throws {
    let type = try Self.gadgetTypes()[0]
    let cases: [ByteString] = [
      #""apiVersion":"shop.example/v1","metadata":{"\u0072esourceVersion":"1"}"#,
      #""\u0061piVersion":"shop.example/v1","metadata":{"name":"a"}"#,
      #""apiVersion":"shop.example\/v1","metadata":{"name":"a"}"#,
    ]
    let writer = ResponseEncoder(type, version: "v1", form: ResponseFormat(.json), now: 0)
    for members in cases {
      let stored: ByteString = #"{\#(members),"kind":"Gadget"}"#
      let record = StoredRecord(key: [], value: Bytes(stored.utf8), modRevision: Revision(7))
      let served = try Value(json: writer.responseBody(record))
      let expected = try writer.value(record)
      #expect(served == expected)
      #expect(ResourceType.apiVersion(ofStored: record.value) == "shop.example/v1")
    }
  }

  @Test("normalize embedded metadata whose name has an escape sequence")
  func escapedEmbeddedMetadata() throws {
    let schema = try yaml(
      "{type: object, properties: {spec: {type: object, x-kubernetes-embedded-resource: true, "
        + "x-kubernetes-preserve-unknown-fields: true}}}")
    let version = Samples.definition.list("spec", "versions")[0]
      .with(path: ["schema", "openAPIV3Schema"], schema)
    var table = ResourceTable.kubernetes
    let crd = Samples.definition.with(path: ["spec", "versions"], .array([version]))
    let defined = table.define(crd)
    let type = try #require(defined)
    let stored: ByteString = #"{"apiVersion":"shop.example/v1","spec":{"\u006detadata":{"a":1}}}"#
    #expect(!type.isNormalized(stored: Bytes(stored.utf8), in: "shop.example/v1"))
  }

  @Test("give the metadata of a long CRD as protobuf, even if it cannot be transcoded")
  func longDefinition() throws {
    let metadata = json(#"{"name":"a","managedFields":[{"manager":"m","fieldsV1":{"f:<":{}}}]}"#)
      .with(path: ["annotations", "padding"], .string(ByteString(repeating: "x", count: 20_000)))
    let crd = json(#"{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition"}"#)
      .with("metadata", metadata).with("spec", .object(["group": "shop.example"]))
    let found = ResourceTable.kubernetes.types.first { $0.kind == "CustomResourceDefinition" }
    let type = try #require(found)
    try Self.compare(crd.json, type, "a long CRD")
  }

  @Test("rest on a scanner that finds each special byte at each offset of a string")
  func scanner() {
    for offset in 0..<40 {
      for byte in UInt8.min...UInt8.max {
        var bytes = Bytes(repeating: UInt8(ascii: "x"), count: 42)
        (bytes[0], bytes[1 + offset], bytes[41]) = (0x22, byte, 0x22)
        var scanner = JSONScanner(bytes, in: bytes.indices)
        let isValid = scanner.skipValue() && scanner.isAtEnd()
        let expected = [
          byte >= 0x20 && byte != 0x22 && byte != 0x5c, byte >= 0x80, JSONText.isMarkup(byte),
        ]
        #expect(
          [isValid, scanner.hasUnicode, scanner.hasMarkup] == expected, "\(byte) at \(offset)")
      }
    }
  }
}
