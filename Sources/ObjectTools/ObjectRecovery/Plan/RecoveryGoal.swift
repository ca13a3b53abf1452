package import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// The earlier state that some objects should return to, and what that may cost (ADR 39).
///
/// `RecoverySearch` finds it for `recover`, and `WriteLog` for `undo`.
package struct RecoveryGoal: Sendable {
  struct Target: Sendable {
    /// The earlier state. If an undo deletes the object, it is the last state instead.
    var object: PastObject
    /// For an undo: the writes since that state.
    @Indirect var reversal: Reversal?
    /// For an undo: the users or tools whose writes are reversed.
    var authors: [ByteString] = []
    /// Whether Kubernetes is known to have deleted it with another object.
    var followsDeletion = false
    /// For `recover`.
    var deletedBy: ChangeAuthor?
    /// If the object is the parent of an apply set: the versions that it had.
    @Indirect var versions: PastVersions?
  }

  var targets: [Target] = []
  /// The kinds that are served, and those of the CRDs among the targets.
  var table: ResourceTable
  /// The same, with the kinds whose CRDs have been deleted since the objects existed.
  var pastTable: ResourceTable
  /// Whether live objects are replaced even if others have changed them.
  package var overwrites = false
  package var allowed: Set<Harm> = []
  /// Whether `--force` is given.
  package var isForced = false
  var isUndo = false
  /// The keys that a report may name; nil for all.
  var visible: KeyScope?
  /// What the search has left out, or wants the user to know.
  package internal(set) var notices: [RecoveryNotice] = []
  /// The keys of encrypted objects that may belong among the targets.
  var undecided: Set<Bytes> = []
  /// The CRDs that no longer exist, and without which some custom resources cannot be recovered.
  var lostCRDs: Set<ByteString> = []
  /// The objects that controllers have created in the period of an undo, and no person has changed.
  var controllerMade: Set<Bytes> = []
  /// The objects whose finalizers have not finished in time. Nil until a run has waited for some.
  var unfinalized: [ByteString]?

  /// Adds the kinds that have been defined since the search.
  package mutating func addKinds(of current: ResourceTable) {
    for type in current.types where type.isCustom && table.type(ofKey: type.prefix()) == nil {
      _ = table.define(type)
      _ = pastTable.define(type)
    }
  }
}
