package import KeelsonDocuments
internal import KeelsonObjectRecovery
package import KeelsonPrimitives
internal import KeelsonStoredObjects

/// What a recovery would do, or has done. It is the JSON response of a member.
package struct RecoveryReport: Sendable {
  package enum Action: ByteString, Sendable { case create, overwrite, unchanged, keep, conflict }

  package struct Object: Hashable, Sendable {
    /// The name as kubectl prints it, such as `deployment.apps/web`.
    package let title: ByteString
    package let namespace: ByteString?
    package let action: Action
    /// The cause of a conflict.
    package let reason: ByteString
    package let difference: ByteString
    package let deletedBy: ChangeAuthor?

    package var isWritten: Bool { action == .create || action == .overwrite }
  }

  /// Where the objects come from, with their revisions.
  package let source: ByteString
  package internal(set) var objects: [Object]
  /// What is lost or left out, apart from the conflicts.
  package internal(set) var omissions: [ByteString]
  /// What the user may have to repair by hand.
  package internal(set) var notes: [ByteString]
  /// The limits of the search, each with its level, as in `note: …`.
  package let warnings: [ByteString]
  /// Why nothing may be written, if so.
  package let refusal: ByteString?
  /// Identifies the planned writes.
  package let digest: ByteString
}

extension RecoveryReport {
  package init(_ response: Value) {
    func texts(_ name: ByteString) -> [ByteString] { response.list(name).compactMap(\.string) }
    let objects = response.list("objects").map {
      Object(
        title: $0.string("name"), namespace: $0["namespace"]?.string,
        action: Action(rawValue: $0.string("action")) ?? .conflict, reason: $0.string("reason"),
        difference: $0.string("diff"), deletedBy: ChangeAuthor($0["deletedBy"]))
    }
    self.init(
      source: response.string("source"), objects: objects, omissions: texts("omissions"),
      notes: texts("notes"), warnings: texts("warnings"), refusal: response["refusal"]?.string,
      digest: response.string("plan"))
  }

  package var value: Value {
    func texts(_ texts: [ByteString]) -> Value { .array(texts.map(Value.string)) }
    let items = objects.map {
      Value.object([
        "action": .string($0.action.rawValue), "diff": .string($0.difference),
        "name": .string($0.title), "reason": .string($0.reason),
      ]).with("namespace", $0.namespace.map(Value.string)).with("deletedBy", $0.deletedBy?.value)
    }
    return Value.object([
      "notes": texts(notes), "objects": .array(items), "omissions": texts(omissions),
      "plan": .string(digest), "source": .string(source), "warnings": texts(warnings),
    ]).with("refusal", refusal.map(Value.string))
  }
}

extension RecoveryReport.Object {
  init(_ item: RecoveryPlan.Item, showsContents: Bool) {
    let (action, reason): (RecoveryReport.Action, ByteString) =
      switch item.action {
      case .create: (.create, "")
      case .overwrite: (.overwrite, "")
      case .unchanged: (.unchanged, "")
      case .keep: (.keep, "")
      case .conflict(let reason): (.conflict, reason)
      }
    self.init(
      title: item.title, namespace: item.namespace, action: action, reason: reason,
      difference: action == .overwrite || showsContents ? item.difference : "",
      deletedBy: item.deletedBy)
  }
}
