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
    var replacements: Set<ByteString> = []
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

        targets.append(
          Target(
            object: sibling, reversal: removing(record, sibling.type), authors: ["its Deployment"]))
        replacements.insert(sibling.metadata?.uid ?? "")
      }
    }

    // The same command may have relabelled their first pods, which no controller would adopt.
    for (index, target) in targets.enumerated() where target.object.type.isA(.pods) {
      guard
        target.object.metadata?.owners.contains(where: { replacements.contains($0.uid) }) == true,
        let current = target.reversal?.current
      else { continue }
      targets[index].reversal = removing(current, .pods)
    }
  }

  /// Returns the reversal of an object's creation.
  private func removing(_ record: StoredRecord, _ type: ResourceType) -> Reversal {
    var reversal = Reversal(type, from: nil, in: table)
    reversal.followSelected(.creation, to: record)
    return reversal
  }
}
