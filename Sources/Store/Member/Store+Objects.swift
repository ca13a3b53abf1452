package import KeelsonMVCC
internal import KeelsonPrimitives

extension Store {
  /// Whether the store has Kubernetes objects, through its own API or under a kube-apiserver. Cost: a lock.
  package var holdsObjects: Bool {
    !residentRecords(below: StorageGroup.objectRoot, limit: 1).isEmpty
  }
}
