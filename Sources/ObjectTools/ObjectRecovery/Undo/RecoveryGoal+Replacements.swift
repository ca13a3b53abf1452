internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

extension RecoveryGoal {
  private static let replicaSets = ResourceType.builtIn("replicasets")

  /// Makes an undo delete the ReplicaSets that Deployments have created in place of relabelled ones.
  ///
  /// A Deployment would adopt the old one beside its replacement, and keep both until the pods of one
  /// are ready.
  package mutating func addReplacements(in store: some WritableObjectStore) async throws {
    func template(of record: StoredRecord?) -> Value? {
      record?.object?[path: "spec", "template"]?
        .with(path: ["metadata", "labels", "pod-template-hash"], nil)
    }

    var keys = Set(targets.map(\.object.key))
    for target in targets where target.object.type.isA(Self.replicaSets) {
      guard let owners = target.object.metadata?.owners, !owners.isEmpty,
        let released = target.reversal?.current, ObjectMetadata(released.value)?.owners == []
      else { continue }

      let prefix = Self.replicaSets.prefix(namespace: target.object.namespace)
      for record in try await store.records(at: [prefix]) {
        let sibling = PastObject(record, of: Self.replicaSets)
        guard sibling.metadata?.owners == owners, template(of: record) == template(of: released),
          keys.insert(record.key).inserted
        else { continue }

        var reversal = Reversal(sibling.type, from: nil, in: table)
        reversal.followSelected(PastWrite(sibling.type, from: nil, to: record, by: nil), to: record)
        targets.append(Target(object: sibling, reversal: reversal, authors: ["its Deployment"]))
      }
    }
  }
}
