import Foundation
import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonProcessHarness

import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonSerialization

/// Replays recorded updates against a member, and compares the results.
///
/// The recording has each object's previous state, which is put into the store first. UIDs and times are masked.
struct UpdateReplay {
  let member: ReplayedMember
  private static let kinds: ResourceTable = {
    var kinds = ResourceTable.kubernetes
    if let definition = try? definition() { kinds.define(definition) }
    return kinds
  }()

  private static func definition() throws -> Value {
    try OrderedValue(yaml: Bytes(definitionText.utf8), limits: DocumentLimits()).value
  }

  /// Creates the CRD that the recorded changes use.
  static func prepare(_ member: ReplayedMember) async throws {
    let path = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
    let response = try await member.response(to: "POST", path, try definition())
    if response.status != 201 { throw HarnessError(String(response.object.jsonText)) }
    try await member.waitForAPIServices()
  }

  /// The differences of one recorded change.
  func differences(_ recording: Value) async throws -> [ResponseDifference] {
    let name = recording.string("name")
    let before = recording["before"].flatMap { $0 == .null ? nil : $0.unmasked(version: nil) }
    var revision = try await member.store.revision()
    if let before, let change = try Self.change(before) {
      revision = try await member.store.write([change])
    }
    let version = name.hasSuffix("old version") ? revision - 1 : revision
    // For kubectl commands, only the mutating requests are replayed.
    let requests = recording["sent"]?.elements ?? [recording["request"] ?? .null]
    var found: [ResponseDifference] = []
    for request in requests.map({ $0.unmasked(version: version) }) {
      let response = try await member.response(
        to: String(request.string("method")), String(request.string("path")), request["body"],
        contentType: String(request.string("type", or: "application/json")))
      found += Self.differences(recording, request, response)
    }
    return try await found + state(recording, since: revision)
  }

  private static func change(_ object: Value) throws -> ReplayPlan.Change? {
    try kinds.type(apiVersion: object.string("apiVersion"), kind: object.string("kind")).map {
      type in
      let record = try StoredRecord(responded: object, type)
      return ReplayPlan.Change(key: record.key, value: record.value)
    }
  }

  private static let definitionText = GadgetDefinition.text(
    """
    versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          x-kubernetes-preserve-unknown-fields: true
          properties:
            spec:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                fixed:
                  type: string
                  x-kubernetes-validations: [{rule: self == oldSelf, message: fixed}]
    """)

  // MARK: Comparison

  private static func differences(
    _ recording: Value, _ request: Value, _ response: APIResponse
  ) -> [ResponseDifference] {
    if let refused = recording["refused"] {
      return refusalDifferences(refused, response.object)
    }
    let status = request["status"] ?? recording["status"] ?? .null
    if status != .integer(Int64(response.status)) {
      return [
        .init(
          path: "status", recorded: String(status.jsonText),
          found: "\(response.status) \(response.object.string("message"))")
      ]
    }
    let warnings = recording.list("warnings").compactMap(\.string).map {
      "299 - " + String(OrderedValue.scalar(.string($0)).jsonText)
    }
    var found: [ResponseDifference] = []
    if warnings != response.warnings {
      found.append(.init(path: "Warning", recorded: "\(warnings)", found: "\(response.warnings)"))
    }
    if let wanted = recording["answer"],
      let difference = Recordings.difference(wanted, response.object.withoutManagers)
    {
      found.append(.init(path: "answer\(difference)"))
    }
    return found
  }

  /// - Parameter refused: a `Status`, without the fields that all errors share.
  private static func refusalDifferences(_ refused: Value, _ found: Value) -> [ResponseDifference] {
    var all: [ResponseDifference] = []
    func causes(_ value: Value) -> [String] {
      (value.list("causes") + value.list("details", "causes")).map {
        String(
          Recordings.masked("\($0.string("reason")) \($0.string("field")) \($0.string("message"))"))
      }.sorted()
    }
    func compare(_ path: String, _ left: String, _ right: String) {
      if left != right { all.append(.init(path: path, recorded: left, found: right)) }
    }
    let wanted = refused.withoutStructures
    if wanted["message"] != refused["message"] { all.append(.init(path: "structures")) }
    compare("code", String(wanted.string("code")), String(found.string("code")))
    compare("reason", String(wanted.string("reason")), String(found.string("reason")))
    compare("causes", "\(causes(wanted))", "\(causes(found))")
    let messages = [wanted, found].map { Recordings.masked($0.string("message")) }
    // Go iterates over maps in random order, so multiple causes come in any order.
    if causes(wanted).count < 2 || messages[0].utf8.count != messages[1].utf8.count {
      compare("message", String(messages[0]), String(messages[1]))
    }
    return all
  }

  /// Compares the stored object afterwards, and whether it was written.
  private func state(_ recording: Value, since revision: Int64) async throws -> [ResponseDifference]
  {
    let after = recording["after"] ?? recording["before"] ?? .null
    guard
      let type = Self.kinds.type(apiVersion: after.string("apiVersion"), kind: after.string("kind"))
    else { return [] }
    let space = type.isNamespaced ? "namespaces/\(after.string("metadata", "namespace"))/" : ""
    let version = after.string("apiVersion")
    let response = try await member.response(
      to: "GET",
      "/\(type.group.isEmpty ? "api" : "apis")/\(version)/\(space)\(type.plural)/"
        + String(after.string("metadata", "name")))
    if recording["gone"] == true {
      return response.status == 404 ? [] : [.init(path: "gone", found: "it is still there")]
    }
    var all: [ResponseDifference] = []
    let isWritten = response.object.revision != revision
    if let wanted = recording["written"]?.boolValue, wanted != isWritten {
      all.append(.init(path: "written", recorded: "\(wanted)", found: "\(isWritten)"))
    }
    // managedFields are recorded only for apply requests.
    let isFull = after["metadata"]?["managedFields"] != nil
    let difference =
      isFull
      ? Recordings.difference(after.withSortedManagers, response.object.withSortedManagers)
      : Recordings.difference(after, response.object.withoutManagers)
    return all + (difference.map { [.init(path: "after\($0)")] } ?? [])
  }
}
