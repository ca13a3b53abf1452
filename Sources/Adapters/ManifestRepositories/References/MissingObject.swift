package import KeelsonManifests

/// An object that the input refers to, and that its cluster gets from no file of the repository.
package struct MissingObject {
  package let name: ObjectName
  /// Whether the repository is known to define all objects of this kind in the cluster.
  package internal(set) var isCertain: Bool
  /// Whether its cluster begins in a folder that is applied by hand, perhaps to another cluster.
  let mayShareCluster: Bool
  /// Whether some objects of its cluster were not rendered, so that their patches are missing.
  let reliesOnOutlines: Bool
  /// Whether it belongs to a cluster that Flux or Argo CD manages from another one.
  package let isRemote: Bool
  /// The error or warning, at the first reference.
  package let message: ManifestError
}
