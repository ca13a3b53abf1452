package import KeelsonDocuments
internal import KeelsonObjectRecovery
package import KeelsonPrimitives
internal import KeelsonStoredObjects

/// What a recovery would do, or has done. It is the JSON response of a member.
package struct RecoveryReport: Sendable {
  package enum Action: ByteString, Sendable {
    case create, overwrite, delete, unchanged, keep, conflict
  }

  /// The writes after one revision, through another.
  package struct Period: Hashable, Sendable {
    package let start: Revision
    package let end: Revision
  }

  /// Deletions around those of the recovered objects, which an undo would reverse too.
  package struct Surroundings: Sendable {
    package let period: Period
    package let namespace: ByteString?
    package let author: ByteString?
    /// The first names of the other objects.
    package let objects: ByteString
  }

  package struct Object: Hashable, Sendable {
    /// The name as kubectl prints it, such as `deployment.apps/web`.
    package let title: ByteString
    package let namespace: ByteString?
    package let action: Action
    /// The cause of a conflict.
    package let reason: ByteString
    package let difference: ByteString
    package let deletedBy: ChangeAuthor?
    /// For an undo: the users or tools whose writes are reversed.
    package let authors: [ByteString]
    /// Whether the write ends a termination.
    package let cancelsDeletion: Bool

    package var changesStore: Bool { [.create, .overwrite, .delete].contains(action) }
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
  package internal(set) var surroundings: Surroundings?
  /// For an undo: the revisions whose writes it has selected from.
  package internal(set) var period: Period?
  /// The revisions of its own writes, once they are made.
  package internal(set) var written: Period?

  /// Takes the outcome of each step, and the notices.
  mutating func describe(_ plan: RecoveryPlan, showsContents: Bool) {
    objects = plan.steps.map { Object($0, isUndo: plan.isUndo, showsContents: showsContents) }
    omissions = plan.notices.filter(\.isOmission).map(\.message)
    notes = plan.notices.filter { !$0.isOmission }.map(\.message)
    written = plan.writtenRevisions.map {
      Period(start: Revision($0.lowerBound.rawValue - 1), end: $0.upperBound)
    }
  }
}

extension RecoveryReport {
  package init(_ response: Value) {
    func texts(_ name: ByteString) -> [ByteString] { response.list(name).compactMap(\.string) }
    let objects = response.list("objects").map {
      Object(
        title: $0.string("name"), namespace: $0["namespace"]?.string,
        action: Action(rawValue: $0.string("action")) ?? .conflict, reason: $0.string("reason"),
        difference: $0.string("diff"), deletedBy: ChangeAuthor($0["deletedBy"]),
        authors: $0.list("authors").compactMap(\.string),
        cancelsDeletion: $0["cancelsDeletion"] == true)
    }
    self.init(
      source: response.string("source"), objects: objects, omissions: texts("omissions"),
      notes: texts("notes"), warnings: texts("warnings"), refusal: response["refusal"]?.string,
      digest: response.string("plan"))

    period = Period(response["period"])
    written = Period(response["written"])
    if let around = response["surroundings"], let period = Period(around["period"]) {
      surroundings = Surroundings(
        period: period, namespace: around["namespace"]?.string, author: around["author"]?.string,
        objects: around.string("objects"))
    }
  }

  package var value: Value {
    func texts(_ texts: [ByteString]) -> Value { .array(texts.map(Value.string)) }
    let items = objects.map {
      Value.object([
        "action": .string($0.action.rawValue), "diff": .string($0.difference),
        "name": .string($0.title), "reason": .string($0.reason),
      ]).with("namespace", $0.namespace.map(Value.string)).with("deletedBy", $0.deletedBy?.value)
        .with("authors", $0.authors.isEmpty ? nil : texts($0.authors))
        .with("cancelsDeletion", $0.cancelsDeletion ? true : nil)
    }
    let around = surroundings.map {
      Value.object(["objects": .string($0.objects), "period": $0.period.value])
        .with("namespace", $0.namespace.map(Value.string)).with(
          "author", $0.author.map(Value.string))
    }
    return Value.object([
      "notes": texts(notes), "objects": .array(items), "omissions": texts(omissions),
      "plan": .string(digest), "source": .string(source), "warnings": texts(warnings),
    ]).with("refusal", refusal.map(Value.string)).with("surroundings", around)
      .with("period", period?.value).with("written", written?.value)
  }
}

extension RecoveryReport.Period {
  fileprivate init?(_ value: Value?) {
    guard let value else { return nil }
    self.init(start: Revision(value.number("after")), end: Revision(value.number("through")))
  }

  fileprivate var value: Value {
    .object(["after": .integer(start.rawValue), "through": .integer(end.rawValue)])
  }
}

extension RecoveryReport.Object {
  fileprivate init(_ step: RecoveryStep, isUndo: Bool, showsContents: Bool) {
    let (action, reason): (RecoveryReport.Action, ByteString) =
      switch step.action {
      case .create: (.create, "")
      case .overwrite: (.overwrite, "")
      case .delete: (.delete, "")
      case .unchanged: (.unchanged, "")
      case .keep: (.keep, "")
      case .conflict(let conflict): (.conflict, conflict.message(isUndo: isUndo))
      }
    let isEdit = action == .overwrite && !step.isCancellation
    let hasDifference = isEdit || showsContents && (!isUndo || step.changesStore)
    self.init(
      title: step.title, namespace: step.namespace, action: action, reason: reason,
      difference: hasDifference ? step.difference : "", deletedBy: step.deletedBy,
      authors: step.authors, cancelsDeletion: step.isCancellation)
  }
}

extension RecoveryReport.Surroundings {
  init(_ accident: WiderAccident) {
    self.init(
      period: .init(start: accident.start, end: accident.end), namespace: accident.namespace,
      author: accident.author, objects: accident.lostObjects)
  }
}
