import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonKinds
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

/// `KEELSON_TEST_DATA=FOLDER make check FILTER=RecordedWriteTests` replays what a kube-apiserver did.
@Suite(
  "Recorded write requests",
  .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
struct RecordedWriteTests {
  /// Compares outcomes with the recorded ones.
  private struct Judge {
    /// The names of recordings that cannot match, with the reason.
    var exceptions: [ByteString: ByteString]
    /// The number of matching recordings.
    private(set) var count = 0
    private var used: Set<ByteString> = []

    init(_ exceptions: [ByteString: ByteString]) { self.exceptions = exceptions }

    /// - Parameter difference: between the recording and what was found; nil if there is none.
    mutating func note(_ name: ByteString, _ difference: ByteString?) {
      guard let difference else {
        count += 1
        return
      }
      // Of several requests under one name, some may match.
      if exceptions[name] == nil { Issue.record("\(name): \(difference)") }
      used.insert(name)
    }

    func checkExceptions() {
      let rest = Set(exceptions.keys).subtracting(used).sorted()
      #expect(rest.isEmpty, "they hold, or there are none")
    }
  }

  private static let requester = user("admin", "system:masters")
  private static let developer = user("dev", "devs")

  private static func user(_ name: ByteString, _ group: ByteString) -> UserInfo {
    var requester = UserInfo()
    requester.name = name
    requester.uid = name
    requester.groups = [group, "system:authenticated"]
    return requester
  }

  // MARK: Creating

  private static let notCreated: [ByteString: ByteString] = {
    let gated = "its feature gate was off in the recorded release"
    let page = "a server answers so for paths that lead nowhere"
    return [
      "Deployment/old group": page, "Custom resource/version unknown": page,
      "ValidatingAdmissionPolicy/expression wrong":
        "what is no expression is told in other words",
      "Pod/security selinux": gated, "HorizontalPodAutoscaler/minimum 0": gated,
      "APIService/minimal": "a controller writes its status",
      "Reviews/self rules": "they come in the order of the bindings, which is another each time",
    ]
  }()

  @Test("objects are stored, or rejected, as recorded")
  func created() throws {
    var judge = Judge(Self.notCreated)
    var last: (given: Value?, server: ObjectServer)?
    for line in try Recordings.lines("objects.jsonl") {
      let recording = line.value
      let name = recording.string("name")
      var server = ObjectServer()
      server.requester = recording["user"] == "dev" ? Self.developer : Self.requester
      server.tokens = ["dev-token": Self.developer]
      if name.contains("dual-stack") {
        server.allocator = ServiceAllocator(ranges: ["10.0.0.0/16", "fd00::/108"])
      }
      // The subresources of an object were written in sequence.
      if name.hasPrefix("Binding/"), let last, last.given == recording["given"] {
        server = last.server
      } else {
        for object in recording.list("given") {
          let refusal = server.post(object).refusal
          #expect(refusal == nil, "what \(name) needs")
        }
      }
      judge.note(name, Self.difference(of: recording, line["input"]?.json ?? [], in: &server))
      last = (recording["given"], server)
    }
    judge.checkExceptions()
    #expect(judge.count == 764)
  }

  private static func difference(
    of recording: Value, _ body: Bytes, in server: inout ObjectServer
  ) -> ByteString? {
    let input = recording["input"] ?? .null
    if let strict = recording["strict"] {
      var other = server
      let outcome = other.post(input, body, parameters: "?fieldValidation=Strict")
      if let found = Recordings.difference(refusal: strict, outcome.refusal) { return found }
    }
    let path = recording.string("path")
    let outcome =
      path.isEmpty
      ? server.post(input, body) : server.handle(.init(method: "POST", path: path, body: body))
    let warnings = recording.list("warnings").compactMap(\.string)
    if outcome.refusal == nil, outcome.warnings.sorted() != warnings.sorted() {
      return "warnings \(outcome.warnings), not \(warnings)"
    }
    if let refused = recording["refused"] {
      return Recordings.difference(refusal: refused, outcome.refusal)
    }
    if let refusal = outcome.refusal { return "refused: \(refusal.message)" }
    if let received = recording["answer"] {
      return Recordings.difference(received, outcome.received.withoutManagers)
    }
    let stored = recording["stored"] ?? .null
    let found = server.get(
      stored.withMetadata { $0["name"] = outcome.received[path: "metadata", "name"] })
    return Recordings.difference(stored, found?.withoutManagers ?? .null)
  }

  // MARK: Updating and deleting

  private static let notChanged: [ByteString: ByteString] = {
    let meanwhile = "a controller had written the object since it was last shown"
    let other = "who asks is decided before"
    return [
      "Deployment/merge text for a number":
        "the refusal holds managedFields, which the recording of the object leaves out",
      "Job/template may not": "the refusal shows one of Go's own structures",
      "Job/selector may not": "one mistake is named twice among the causes",
      "kubectl rollout pause deployment/web": meanwhile,
      "kubectl set resources deployment web --limits=cpu=500m,memory=64Mi": meanwhile,
      "kubectl set serviceaccount deployment web robot": meanwhile,
      "kubectl edit deployment web": meanwhile,
      "kubectl delete deployment web --cascade=orphan": meanwhile,
      "kubectl create -f -": "a definition is established at once, and not by a controller",
      "kubectl drain n2 --ignore-daemonsets --delete-emptydir-data --force --timeout=20s":
        "a controller had worked out the disruption budget",
      "kubectl autoscale deployment web --min=2 --max=5 --cpu=80%":
        "the recorded release gave an autoscaler no generation",
      "delete collection": "objects are found by a selector, and deleted one by one",
      "impersonate": other, "impersonate a service account": other,
    ]
  }()

  /// Errors that end with a diff of two Go structs. Only kube-apiserver has those structs, so the diff is not compared.
  private static let endsWithStructures: Set<ByteString> = [
    "Pod/command may not", "Pod/strategic env may not", "Pod/node may not be set",
    "Pod/grace period may not change", "Pod/resources need resize",
    "Pod/ephemeral container through the pod", "PersistentVolumeClaim/larger while pending",
    "PersistentVolumeClaim/smaller", "PersistentVolumeClaim/access modes",
    "PersistentVolumeClaim/class", "PersistentVolume/source may not",
  ]

  @Test("objects are patched, replaced, applied and deleted as recorded")
  func changed() throws {
    var judge = Judge(Self.notChanged)
    for line in try Recordings.lines("updates.jsonl") {
      judge.note(line["name"]?.text ?? "", try Self.difference(ofChange: line.value))
    }
    var server = ObjectServer()
    server.requester = Self.requester
    server.create("v1", "Namespace", "raw")
    for exchange in try RecordedExchange.all() {
      // Authorization happens at an earlier stage.
      if !exchange.user.isEmpty, exchange.status == 403 { continue }
      server.requester = exchange.user.isEmpty ? Self.requester : Self.developer
      if ["POST", "PUT", "PATCH", "DELETE"].contains(exchange.method) {
        judge.note(exchange.title, Self.difference(of: exchange, in: &server))
      } else if exchange.path.hasSuffix("/scale") {
        judge.note(exchange.title, try Self.difference(ofPart: exchange, in: server))
      }
      try Self.follow(exchange, in: &server)
    }
    judge.checkExceptions()
    #expect(judge.count == 319)
  }

  /// The CRD that the recordings use.
  private static let gadgets = json(
    """
    {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
     "metadata": {"name": "gadgets.shop.example"},
     "spec": {"group": "shop.example", "scope": "Namespaced",
       "names": {"kind": "Gadget", "plural": "gadgets"},
       "versions": [{"name": "v1", "served": true, "storage": true, "subresources": {"status": {}},
         "schema": {"openAPIV3Schema":
           {"type": "object", "x-kubernetes-preserve-unknown-fields": true, "properties":
             {"spec": {"type": "object", "x-kubernetes-preserve-unknown-fields": true, "properties":
               {"fixed": {"type": "string", "x-kubernetes-validations":
                 [{"rule": "self == oldSelf", "message": "fixed"}]}}}}}}}]}}
    """)

  private static func difference(ofChange recording: Value) throws -> ByteString? {
    var server = ObjectServer()
    _ = server.post(gadgets)
    let before = recording["before"].flatMap { $0 == .null ? nil : $0.unmasked(version: nil) }
    if let before { try server.put(before) }
    let name = recording.string("name")
    let version = server.revision - (name.hasSuffix("old version") ? 1 : 0)
    // For kubectl commands, the requests that it sent are replayed.
    let requests = recording["sent"]?.elements ?? [recording["request"] ?? .null]
    var isWritten = false
    for request in requests.map({ $0.unmasked(version: version) }) {
      let outcome = server.handle(
        .init(
          method: request.string("method"), path: request.string("path"),
          body: request["body"]?.json ?? [], contentType: request.string("type")))
      if let refused = recording["refused"] {
        return Recordings.difference(
          refusal: endsWithStructures.contains(name) ? refused.withoutStructures : refused,
          outcome.refusal)
      }
      let status = request["status"] ?? recording["status"]
      if status != .integer(Int64(outcome.status)) {
        return "\(outcome.status): \(outcome.refusal?.message ?? "")"
      }
      let warnings = recording.list("warnings").compactMap(\.string)
      if outcome.warnings != warnings { return "warnings \(outcome.warnings)" }
      if let received = recording["answer"],
        let found = Recordings.difference(received, outcome.received.withoutManagers)
      {
        return "answer" + found
      }
      isWritten = isWritten || outcome.isWritten
    }
    if let wanted = recording["written"]?.boolValue, wanted != isWritten {
      return "written: \(isWritten)"
    }
    let after = recording["after"] ?? recording["before"] ?? .null
    let found = server.get(after)
    if recording["gone"] == true { return found == nil ? nil : "it is still there" }
    // managedFields are recorded only for apply requests.
    return after["metadata"]?["managedFields"] == nil
      ? Recordings.difference(after, found?.withoutManagers ?? .null)
      : Recordings.difference(after.withSortedManagers, found?.withSortedManagers ?? .null)
  }

  // MARK: Sessions

  /// Serves a request, and compares every byte except those that vary between runs.
  private static func difference(
    of exchange: RecordedExchange, in server: inout ObjectServer
  ) -> ByteString? {
    let received = exchange.response ?? .null
    let times = received.list("metadata", "managedFields").compactMap { $0["time"]?.string }
    if let time = times.max().flatMap(Timestamp.seconds) { server.time = time - 1 }
    let before = server.get(received)
    let outcome = server.handle(
      .init(
        method: exchange.method, path: exchange.target, body: exchange.sent,
        contentType: exchange.headers["Content-Type"] ?? "",
        userAgent: exchange.title.hasPrefix("kubectl") ? "kubectl/v1.36.3 (linux/amd64)" : ""))
    if outcome.status != exchange.status {
      return "\(outcome.status): \(outcome.received.jsonText)"
    }
    let warnings = exchange.line["answerHeaders"]?.value.list("Warning").compactMap(\.string) ?? []
    let headers = outcome.warnings.map { "299 - \(GoText.quoted($0))" }
    if headers != warnings { return "warnings \(headers)" }
    if let before, outcome.refusal == nil, exchange.method != "DELETE" {
      let isWritten =
        before[path: "metadata", "resourceVersion"] != received[path: "metadata", "resourceVersion"]
      if isWritten != outcome.isWritten { return "written: \(outcome.isWritten)" }
    }
    do throws(APIError) {
      return try difference(exchange, outcome, server.kinds)
    } catch {
      return error.message
    }
  }

  private static func difference(
    _ exchange: RecordedExchange, _ outcome: ObjectServer.Outcome, _ kinds: ResourceTable
  ) throws(APIError) -> ByteString? {
    guard case .objects(let path) = try RequestPath(exchange.path, in: kinds) else {
      return "there is no such path"
    }
    let form = try ResponseFormat(
      accept: exchange.headers["Accept"] ?? "", exchange.query, for: .object,
      isCustom: path.resource.type?.isCustom == true)
    var bytes: Bytes = []
    if let refusal = outcome.refusal {
      bytes = refusal.responseBody(form)
    } else if let type = path.resource.type {
      bytes = try ResponseEncoder(type, version: path.resource.version, form: form, now: 0)
        .responseBody(outcome.received)
    } else {
      bytes = form.responseBody(outcome.received)
    }
    if form.encoding == .protobuf {
      let ours = (try? ObjectCodec.decode(bytes))?.value ?? .null
      return Recordings.difference(
        Recordings.masked(ours.jsonText), Recordings.masked(exchange.response?.jsonText ?? ""))
    }
    return Recordings.difference(
      Recordings.masked(ByteString(decoding: bytes.dropLast())),
      Recordings.masked(ByteString(decoding: exchange.body?.goJSON ?? [])))
  }

  /// Compares a subresource that is derived from the object on request.
  private static func difference(
    ofPart exchange: RecordedExchange, in server: ObjectServer
  ) throws -> ByteString? {
    guard case .objects(let path) = try RequestPath(exchange.path, in: server.kinds),
      let type = path.resource.type, let name = path.name,
      let record = server.records[type.key(namespace: path.namespace, name: name)]
    else { return "there is no such object" }
    let writer = ResponseEncoder(
      type, version: path.resource.version, form: ResponseFormat(.json), now: 0)
    let received = try writer.responseBody(record, part: path.subresource)
    return Recordings.difference(
      ByteString(decoding: received.dropLast()), exchange.body?.jsonText ?? "")
  }

  /// Brings the store to the recorded server's state after an exchange, because other clients wrote there too.
  private static func follow(
    _ exchange: RecordedExchange, in server: inout ObjectServer
  ) throws {
    if exchange.method == "GET", exchange.status == 404,
      case .objects(let path)? = try? RequestPath(exchange.path, in: server.kinds),
      let type = path.resource.type, let name = path.name
    {
      server.remove(type.key(namespace: path.namespace, name: name))
    }
    for object in exchange.objects where object["kind"] != "Scale" {
      // The response to a deletion is the previous state.
      if exchange.method == "DELETE", server.get(object) == nil { continue }
      if exchange.query["dryRun"] == nil { try server.put(object) }
    }
  }
}
