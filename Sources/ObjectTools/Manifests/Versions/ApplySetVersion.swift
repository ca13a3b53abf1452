package import KeelsonDocuments
package import KeelsonPrimitives

/// An entry in the index of an apply set (ADR 25).
package struct ApplySetVersion: Hashable, Sendable {
  /// How the wait for a version has ended.
  package enum Outcome: ByteString, Sendable {
    /// No wait has ended. This is the longest value, so recording another needs no space.
    case unknown
    case ready
    case failed
  }

  package var number: Int64
  package var time: ByteString
  package var user: ByteString
  package var objects: Int64
  /// The version that this one returned to, if any.
  package var restores: Int64?
  /// Whether members were pruned after it, when there was no space for a further version.
  package var isPruned = false
  package var outcome = Outcome.unknown
  /// Whether the version in `restores` has failed. It is stored, because that one is dropped first.
  var restoresFailure = false
  /// The number of keys that hold its `VersionContents`.
  var chunks: Int64 = 0

  /// A return to a failed version repeats its failure, unless a wait has shown otherwise.
  package var hasFailed: Bool { outcome == .failed || outcome == .unknown && restoresFailure }

  /// The version to which a rollback without a number returns from this one.
  ///
  /// A rollback that has failed is repeated. Counting back would restore what it was to leave.
  package var rollbackTarget: Int64 {
    // A prune that had no space for a version is undone by the last one.
    if isPruned { return number }
    return (outcome == .failed ? restores : nil) ?? number - 1
  }

  /// Nil if neither a success nor a failure is known.
  var wasReady: Bool? { outcome == .ready || hasFailed ? !hasFailed : nil }
}

extension ApplySetVersion {
  package init(_ value: Value) {
    self.init(
      number: value.number("version"), time: value.string("time"), user: value.string("user"),
      objects: value.number("objects"), restores: value["restores"]?.integerValue,
      isPruned: value["pruned"] == true,
      outcome: .init(rawValue: value.string("outcome")) ?? .unknown,
      restoresFailure: value["restoresFailure"] == true, chunks: value.number("chunks"))
  }

  package var value: Value {
    Value.object([
      "objects": .integer(objects), "outcome": .string(outcome.rawValue), "time": .string(time),
      "user": .string(user),
      "version": .integer(number),
    ]).with("restores", restores.map(Value.integer)).with("pruned", isPruned ? .bool(true) : nil)
      .with("restoresFailure", restoresFailure ? .bool(true) : nil)
  }

  /// Returns the version to which a set returns if a version after these fails.
  package static func lastWithoutFailure(among versions: [ApplySetVersion]) -> ApplySetVersion? {
    markingRestoredFailures(in: versions).last { !$0.hasFailed }
  }

  /// Sets `restoresFailure` from the outcomes of these versions.
  static func markingRestoredFailures(in versions: [ApplySetVersion]) -> [ApplySetVersion] {
    var marked: [ApplySetVersion] = []
    for var version in versions {
      if let restored = marked.first(where: { $0.number == version.restores }) {
        version.restoresFailure = restored.hasFailed
      }
      marked.append(version)
    }
    return marked
  }
}
