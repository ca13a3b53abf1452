import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonKinds
@testable import KeelsonObjectPrinting
@testable import KeelsonSerialization
@testable import KeelsonStoredObjects

@Suite("Reading objects")
struct ReadingTests {
  static let now: Int64 = 1_700_000_000

  @Test("tables have the columns of their kind, and a row for each unreadable object")
  func tables() throws {
    let type = try #require(ResourceTable.kubernetes.type(named: "svc"))
    let created = Timestamp.text(Self.now - 200)
    let services = try documents(
      """
      apiVersion: v1
      kind: Service
      metadata: {name: db, namespace: data, creationTimestamp: "\(created)"}
      spec: {type: ClusterIP, clusterIP: None, ports: [
        {name: a, port: 5432, protocol: TCP}, {name: b, port: 53, protocol: UDP}]}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: web, namespace: shop, labels: {example.com/tier: db}, creationTimestamp: "\(created)"}
      spec: {type: NodePort, clusterIP: 10.0.0.1, selector: {app: web}, ports: [
        {port: 80, nodePort: 30080, protocol: TCP}]}

      """
    ).map(\.value)
    var values = services.map { service in
      (service.string("metadata", "namespace"), service.string("metadata", "name"), service.json)
    }
    values.append(("shop", "zz", Bytes("k8s".utf8) + [0]))
    let objects = values.compactMap { namespace, name, value in
      StoredObject(
        StoredRecord(
          key: type.key(namespace: namespace, name: name), value: value, modRevision: Revision(5)),
        type: type)
    }
    #expect(
      text(objects) { $0.showsNamespaces = true } == """
        NAMESPACE   NAME   TYPE        CLUSTER-IP   EXTERNAL-IP   PORT(S)           AGE
        data        db     ClusterIP   None         <none>        5432/TCP,53/UDP   3m20s
        shop        web    NodePort    10.0.0.1     <none>        80:30080/TCP      3m20s
        shop        zz     <unknown>   <unknown>    <unknown>     <unknown>         <unknown>

        """)
    #expect(
      text(Array(objects[1...1])) {
        $0.isWide = true
        $0.showsKinds = true
        $0.labelColumns = ["example.com/tier", "none"]
        $0.showsLabels = true
      } == """
        NAME          TYPE       CLUSTER-IP   EXTERNAL-IP   PORT(S)        AGE     SELECTOR   TIER   NONE     LABELS
        service/web   NodePort   10.0.0.1     <none>        80:30080/TCP   3m20s   app=web    db     <none>   example.com/tier=db

        """)
  }

  /// The table of some objects of one kind.
  private func text(_ objects: [StoredObject], _ change: (inout TableStyle) -> Void = { _ in })
    -> ByteString
  {
    var style = TableStyle(now: Self.now)
    change(&style)
    let table = ObjectTable(objects[0].type, style: style)
    var layout = TableText(table.titles)
    return layout.lines(objects.map(table.row), withTitles: true)
  }

  @Test("no cell carries control characters to a terminal")
  func controls() throws {
    let object = Value.object([
      "apiVersion": "batch/v1", "kind": "CronJob", "metadata": .object(["name": "a"]),
      "spec": .object(["schedule": "\u{1b}[31m\n"]),
    ])
    let type = try #require(ResourceTable.kubernetes.type(named: "cj"))
    let record = StoredRecord(
      key: type.key(namespace: "default", name: "a"), value: object.json, modRevision: Revision(5))
    let text = text([try #require(StoredObject(record, type: type))]) { $0.isWide = true }
    #expect(text.contains(" \\u{1b}[31m... "))
  }

  @Test("every column of every kind has an implementation")
  func everyColumn() {
    for type in ResourceTable.kubernetes.types {
      for column in TableColumns.definitions(type) {
        #expect(
          TableColumns.builtInCell(column.name, of: type) != nil,
          "\(type.qualifiedName): \(column.name)")
      }
    }
  }

  @Test("every kind has a table whatever its objects hold")
  func hostileObjects() {
    var random = SplitMix64(seed: 11)
    let names = [
      "spec", "status", "metadata", "data", "ports", "containers", "conditions", "rules", "tls",
      "replicas", "labels", "creationTimestamp", "template", "selector",
    ]
    func hostile(_ depth: Int) -> Value {
      if depth == 0 || Int.random(in: 0..<4, using: &random) == 0 {
        return WriterTests.value(&random, depth: 3)
      }
      var object = Value.Object()
      for name in names where Bool.random(using: &random) { object[name] = hostile(depth - 1) }
      return Bool.random(using: &random) ? .object(object) : .array([.object(object)])
    }
    for type in ResourceTable.kubernetes.types {
      for _ in 0..<3 {
        var object = Value.Object()
        for name in names { object[name] = hostile(1) }
        let record = StoredRecord(
          key: type.key(namespace: "a", name: "b"), value: Value.object(object).json,
          modRevision: Revision(5))
        let stored = StoredObject(record, type: type)
        #expect(
          stored.map { stored in
            text([stored]) {
              $0.isWide = true
              $0.showsKinds = true
              $0.showsNamespaces = true
              $0.showsLabels = true
            }.split(separator: "\n").count
          } == 2)
      }
    }
  }

  @Test(
    "ages are what kubectl prints",
    arguments: [
      (-5, "<invalid>"), (-1, "0s"), (0, "0s"), (119, "119s"), (120, "2m"), (190, "3m10s"),
      (599, "9m59s"), (600, "10m"), (10_799, "179m"), (10_800, "3h"), (12_060, "3h21m"),
      (28_800, "8h"), (172_799, "47h"), (172_800, "2d"), (190_800, "2d5h"), (691_200, "8d"),
      (63_071_999, "729d"), (63_072_000, "2y"), (94_694_400, "3y1d"), (252_288_000, "8y"),
    ] as [(Int64, ByteString)])
  func ages(seconds: Int64, text: ByteString) {
    #expect(Age.text(seconds) == text)
  }

  @Test("timestamps round-trip, and accept offsets and fractions")
  func times() {
    #expect(Timestamp.text(0) == "1970-01-01T00:00:00Z")
    #expect(Timestamp.text(1_709_210_096) == "2024-02-29T12:34:56Z")
    #expect(Timestamp.text(-1) == "1969-12-31T23:59:59Z")
    for seconds in stride(from: Int64(-5_000_000_000), to: 10_000_000_000, by: 12_345_677) {
      #expect(Timestamp.seconds(Timestamp.text(seconds)) == seconds)
    }
    #expect(Timestamp.seconds("2024-02-29T12:34:56.789Z") == 1_709_210_096)
    #expect(Timestamp.seconds("2024-02-29T14:34:56+02:00") == 1_709_210_096)
    for last in ["2000-02-29", "2023-02-28", "2023-07-31", "2023-08-31", "2023-09-30"] {
      #expect(Timestamp.seconds(last + "T24:00:00Z") == nil)
      #expect(Timestamp.seconds(last + "T00:00:00Z") != nil, "\(last)")
      #expect(Timestamp.seconds(last + "T00:00:00+24:00") != nil)
    }
    for wrong in [
      "", "2024-02-29", "2024-02-29T12:34:56", "2024-13-29T12:34:56Z", "x", "2024-02-29T12:34:56.Z",
      "2023-02-29T00:00:00Z", "2100-02-29T00:00:00Z", "2024-02-30T00:00:00.0Z",
      "2024-04-31T00:00:00Z",
      "2024-09-31T00:00:00+01:00", "2024-08-32T00:00:00Z", "2024-08-00T00:00:00Z",
      "2024-12-31T23:59:60Z", "2024-12-31T23:59:60.5Z", "2024-12-31T23:59:59+25:00",
    ] {
      #expect(Timestamp.seconds(wrong) == nil)
    }
  }
}
