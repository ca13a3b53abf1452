internal import KeelsonPrimitives

/// An object that the input refers to, and that its cluster does not get in time from the repository.
struct MissingObject {
  let name: ObjectName
  /// Whether the repository is known to define all objects of this kind in the cluster.
  var isCertain: Bool
  let origin: Cluster.Origin
  /// The warning at the first reference.
  let note: Note
}
