package import KeelsonDocuments
internal import KeelsonPrimitives

/// The volumes that wait for the end of their grace period, as the leader reports them.
///
/// The report has only their UIDs. Their names and claims come from the volumes that the user may read.
package struct HeldVolumes {
  private let report: Value
  /// The first to be released first.
  private(set) var next: [Value]

  init(_ report: Value) {
    self.report = report
    next = report.list("next")
  }

  package var count: Int { Int(report.number("held")) }

  var value: Value { report.with("next", .array(next)) }

  /// Adds the name and the claim of a volume, if it is held.
  package mutating func identify(_ volume: Value) {
    let uid = volume.string("metadata", "uid")
    guard let index = next.firstIndex(where: { $0.string("uid") == uid }) else { return }

    let claim = ["namespace", "name"].map { volume.string("spec", "claimRef", $0) }
    next[index] = next[index].with("name", .string(volume.string("metadata", "name")))
      .with("claim", .string(claim.joined(separator: "/")))
  }
}
