import Foundation
import KeelsonDocuments
import KeelsonEtcdProtocol
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import NIOHTTP1
import SwiftProtobuf

/// One of the two servers that the differential test compares, with direct access to its store.
struct ComparedServer: Sendable {
  /// What a request did, without the values that always differ between servers.
  struct Outcome: Sendable {
    var status: Int
    var causes: [String]
    var warnings: [String]
    /// The object or the list's items in a successful response.
    var response: Value
    var stored: Value
    /// The error message, which is not compared, because it lists the causes in random order.
    var message: String

    /// The outcome without `managedFields`.
    var untracked: Outcome {
      func bare(_ object: Value) -> Value { object.withMetadata { $0["managedFields"] = nil } }
      var outcome = self
      (outcome.response, outcome.stored) = (
        .array((response.elements ?? []).map(bare)), bare(stored)
      )
      return outcome
    }

    /// Names the parts that differ, with both values.
    func differences(from other: Outcome) -> [String] {
      [
        (
          "status", "\(status) \(message)", "\(other.status) \(other.message)",
          status == other.status
        ),
        ("causes", "\(causes)", "\(other.causes)", causes == other.causes),
        ("warnings", "\(warnings)", "\(other.warnings)", warnings == other.warnings),
        (
          "response", response.jsonText, other.response.jsonText,
          response == other.response
        ),
        ("stored", stored.jsonText, other.stored.jsonText, stored == other.stored),
      ].filter { !$0.3 }.map { "\($0.0) here: \($0.1)\n\($0.0) there: \($0.2)" }
    }
  }

  static let crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
  static let ruleMessage = "by a rule"
  static let applyType = "application/apply-patch+yaml"

  let api: APIConnection
  private let store: DirectStore

  init(port: Int, on cluster: KubernetesCluster) async throws {
    api = try await APIConnection(port: port)
    store = try await DirectStore(cluster)
  }

  static func path(_ version: String) -> String { "/apis/example.com/\(version)/samples" }

  /// Creates or replaces the CRD. Returns the error message if it is rejected.
  func define(_ crd: Value) async throws -> String? {
    let replacement: Value = .object([
      "op": "replace", "path": "/spec", "value": crd["spec"] ?? .null,
    ])
    var response = try await api.send(
      .PATCH, Self.crds + "/samples.example.com", .array([replacement]),
      type: "application/json-patch+json")
    if response.status == 404 { response = try await api.send(.POST, Self.crds, crd) }
    return response.status < 300 ? nil : String(response.object.string("message"))
  }

  /// Waits until requests are validated by the schema whose field `probe` allows only `mark`.
  func waitForSchema(marked mark: String) async throws {
    let probe: Value = .object([
      "apiVersion": "example.com/v1", "kind": "Sample", "metadata": .object(["name": "probe"]),
      "probe": "?",
    ])
    let path = Self.path("v1") + "/probe?dryRun=All&fieldManager=probe"
    try await waitUntil("the schema \(mark) to be in effect", seconds: 120) {
      try await api.send(.PATCH, path, probe, type: Self.applyType).object.string("message")
        .contains("\"\(mark)\"")
    }
  }

  /// Sends a request about the object `name`. An update gets that object's current resource version.
  func outcome(of request: SampleRequest) async throws -> Outcome {
    var body = request.body
    if request.method == .PUT {
      let revision = try await record(request.name)?.modRevision ?? 1
      body = body?.withMetadata { $0["resourceVersion"] = .string("\(revision)") }
    }
    let response = try await api.send(request.method, request.path, body, type: request.type)
    let stored = try await record(request.name).map { try Value(json: Array($0.value)) }
    let object = response.object
    let shown = object["items"]?.elements ?? (response.status >= 300 ? [] : [object])
    // Keelson does not warn about unchanged values that violate a CEL rule.
    let warnings = response.warnings.filter { !$0.contains(Self.ruleMessage) }
    return Outcome(
      status: response.status,
      causes: object.list("details", "causes").compactMap(Self.comparable(cause:)).sorted(),
      warnings: warnings.sorted(), response: .array(shown.map(Self.comparable(object:))),
      stored: stored.map(Self.comparable(object:)) ?? .null,
      message: String(object.string("message")))
  }

  private func record(_ name: String) async throws -> Mvccpb_KeyValue? {
    try await store.record("/registry/example.com/samples/\(name)")
  }

  /// Removes identifiers and times, and sorts the field managers, whose order depends on times.
  private static func comparable(object: Value) -> Value {
    object.withMetadata { metadata in
      for name in ["uid", "resourceVersion", "creationTimestamp"] {
        metadata[ByteString(name)] = nil
      }
      // kube-apiserver stores null when an apply removes the last label, and drops it on reads.
      if metadata["labels"] == .null { metadata["labels"] = nil }
      metadata["managedFields"] = metadata["managedFields"]?.elements.map { entries in
        .array(entries.map { $0.with("time", nil) }.sorted { $0.jsonText < $1.jsonText })
      }
    }
  }

  /// Returns a cause as text; nil for the one that Kubernetes 1.34 lacks.
  private static func comparable(cause: Value) -> String? {
    var message = cause.string("message")
    if message.contains("Checked value must be of type integer") { return nil }
    // For a CEL rule, Kubernetes 1.34 shows the value's type, and later releases show the value.
    if message.hasSuffix(ByteString(ruleMessage)) { message = ByteString(ruleMessage) }
    // The cause for an undecodable patch quotes the whole object, and names one of its malformed parts at random.
    if cause["field"] == "patch" {
      message =
        ByteString(
          message.firstRange(of: "strict decoding").map { String(message[$0.lowerBound...]) } ?? "")
    }
    return "\(cause.string("field")) \(cause.string("reason")) \(message)"
  }
}
