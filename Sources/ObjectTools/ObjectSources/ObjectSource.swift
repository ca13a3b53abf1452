package import KeelsonAPIMachinery
package import KeelsonAccess
package import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonManifests
package import KeelsonOperations
package import KeelsonPrimitives
internal import KeelsonRegistry
package import KeelsonSerialization
package import KeelsonStoredObjects

/// Where a command finds objects: the Kubernetes API, the etcd API, a snapshot, a backup, or manifests.
///
/// All lists of one source show the same revision. A source serves one task at a time.
package protocol ObjectSource: AnyObject {
  /// The parameters of an `AtomicRequest`.
  typealias Query = [String: String]

  var traits: SourceTraits { get }

  /// Returns the built-in kinds and the custom ones.
  func kinds() async throws -> SourceKinds

  /// Calls `body` for each object, in key order.
  /// - Throws: `StoreFailure` or `SourceFailure` if the objects cannot be read.
  func list(_ selection: ObjectSelection, _ body: (SourceObject) async throws -> Void) async throws
    -> Completeness

  /// Calls `body` for each version of an object, oldest first.
  func versions(
    of object: ObjectReference, _ query: HistoryQuery, _ body: (ObjectVersion) throws -> Void
  ) async throws -> HistoryGaps

  /// Calls `body` for each change but those of Leases, Events and status, newest first, until it returns false.
  func changes(_ query: HistoryQuery, _ body: (StoreChange) -> Bool) async throws -> HistoryGaps

  /// Applies files. The result has the objects and errors that were not passed to `report`.
  func apply(
    _ files: [any ManifestFile], _ query: Query, concurrency: Int,
    report: @escaping (ImportEvent) -> Void
  ) async throws -> ApplyResult

  /// Returns a response of `ApplySetReport`.
  func applySets(_ query: Query) async throws -> Value

  /// Returns an object's newest state, and those that it has had since a revision.
  func states(of object: ObjectReference, since revision: Revision?) async throws -> ObjectStates

  /// Returns the users and roles of the etcd API.
  func etcdAccess() async throws -> AccessState
}

package struct ObjectStates {
  /// The states that have led to `current`, oldest first. Nil stands for a deletion.
  package var earlier: [Value?] = []
  package var current: StoredObject?
  /// The revision at which `current` was read, if it is known.
  package var revision: Revision?
  /// Why states may be missing from `earlier`.
  package var gap: ByteString?

  package init(current: StoredObject?, at revision: Revision?) {
    self.current = current
    self.revision = revision
  }
}

package struct SourceTraits: Sendable {
  /// The namespace for commands that name none: that of a kubeconfig's context.
  package var namespace: String = "default"
  /// The key prefix under which the store has the objects.
  package var root = Bytes(ResourceType.root.utf8)
  /// Whether the objects come from manifests, and so lack what a server would add.
  package var isOffline = false
  /// The titles of the objects whose manifests disagree about access. The source has the last one.
  package var conflicts: [ByteString] = []
  /// The manifests of pods, workloads and Secrets that later ones have replaced.
  package var replacedObjects: [(type: ResourceType, object: Value)] = []
  /// Whether the values of Secrets are masked, as in the history of the Kubernetes API.
  package var masksSecrets = false
  /// The moment that is shown, if it is not the newest.
  package var moment: PastMoment?

  package init() {}
}

package struct SourceKinds: Sendable {
  package var table = ResourceTable.kubernetes
  /// The API groups whose kinds are unknown, with the reason.
  package var unavailableGroups: [(name: ByteString, reason: ByteString)] = []
  /// The CRDs whose status has each name as accepted.
  private(set) var nameHolders: [CRDName: [ByteString]] = [:]

  package init() {}

  package var completeness: Completeness {
    if unavailableGroups.isEmpty { return .whole }
    let groups = unavailableGroups.map { "\($0.name) (\($0.reason))" as ByteString }
    return .partial(lacking: "the kinds of \(groups.joined(separator: ", "))")
  }

  /// Adds the kinds of CRDs.
  package mutating func define(_ crds: [StoredObject]) {
    for crd in StoredCRDs.served(crds.map { ($0.key, $0.stored) }) { table.define(crd) }
    for crd in crds {
      guard let object = CRDName.holder(crd.stored, at: crd.key) else { continue }
      for name in CRDName.accepted(for: object) {
        nameHolders[name, default: []].append(crd.name)
      }
    }
    for crd in crds where crd.stored.object == nil {
      let group = ByteString(crd.name.drop { $0 != "." }.dropFirst())
      unavailableGroups.append((group, "\(crd.title) is \(crd.stored.problem)"))
    }
  }
}

package struct ObjectSelection: Sendable {
  package let type: ResourceType
  /// Nil for all namespaces.
  package let namespace: ByteString?
  /// Nil for all objects.
  package let name: ByteString?
  /// A field selector that lets a server send fewer objects. A source may ignore it.
  package var fieldHint: ByteString?

  package init(_ type: ResourceType, in namespace: ByteString?, named name: ByteString? = nil) {
    (self.type, self.namespace, self.name) = (type, type.isNamespaced ? namespace : nil, name)
  }
}

/// An object in the form in which its source has it, so that it is converted only on demand.
package enum SourceObject {
  case stored(StoredRecord)
  case served(key: Bytes, Value)

  package var key: Bytes {
    switch self {
    case .stored(let record): record.key
    case .served(let key, _): key
    }
  }

  package var value: Value? {
    switch self {
    case .stored(let record): StoredValue(record.value).object
    case .served(_, let value): value
    }
  }

  package var bytes: Bytes {
    switch self {
    case .stored(let record): record.value
    case .served(_, let value): value.json
    }
  }
}

package struct ObjectVersion {
  package enum Change: String {
    /// The version was written before the last compaction.
    case existing
    case created, modified, deleted
  }

  package let change: Change
  package let revision: Revision
  /// The number of writes since the object was created; 0 for a deletion.
  package let number: Int64
  /// The time since 1970 by which it was written, if that is known.
  package let time: Duration?
  package let author: ChangeAuthor?
  /// Nil for a deletion.
  package let object: StoredObject?

  package init(
    _ object: StoredObject?, at revision: Revision, number: Int64, time: Duration?,
    by author: ChangeAuthor?, isCompacted: Bool
  ) {
    self.author = author
    (self.object, self.revision, self.number, self.time) = (object, revision, number, time)
    change = object == nil ? .deleted : isCompacted ? .existing : number == 1 ? .created : .modified
  }
}
