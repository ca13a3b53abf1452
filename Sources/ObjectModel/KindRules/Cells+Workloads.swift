package import KeelsonAPITypes
package import KeelsonDocuments
package import KeelsonPrimitives

extension Cells {
  /// Adds the columns that describe a workload's pod template, unless `own` has them.
  package static func joined<Object: ObjectView>(
    _ own: [ByteString: CellOf<Object>],
    withTemplate parts: @escaping @Sendable (Object) -> (PodTemplateSpec, MetaV1LabelSelector?)
  ) -> [ByteString: CellOf<Object>] {
    let template: [ByteString: CellOf<Object>] = [
      "Containers": { object, _ in
        parts(object).0.spec.containers.map(\.name).joined(separator: ",")
      },
      "Images": { object, _ in
        parts(object).0.spec.containers.map(\.image).joined(separator: ",")
      },
      "Selector": { object, _ in selector(parts(object).1?.raw) },
    ]
    return template.merging(own) { $1 }
  }

}

extension ResourceStrategy {
  /// Adds the columns that describe the pod template.
  package static func workloadCells(_ own: [ByteString: CellOf<Object>]) -> [ByteString: CellOf<
    Object
  >] {
    Cells.joined(own) { (ReplicaSet($0.raw).spec.template, ReplicaSet($0.raw).spec.selector) }
  }

  /// The columns of a ReplicaSet and a ReplicationController.
  package static var replicaCells: [ByteString: CellOf<Object>] {
    workloadCells([
      "Desired": { object, _ in ByteString(object.as(ReplicaSet.self).spec.replicas ?? 1) },
      "Current": { object, _ in ByteString(object.as(ReplicaSet.self).status.replicas) },
      "Ready": { object, _ in ByteString(object.as(ReplicaSet.self).status.readyReplicas) },
    ])
  }
}
