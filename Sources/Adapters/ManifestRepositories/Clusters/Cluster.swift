internal import KeelsonPrimitives

/// The objects that go to one cluster, as far as a repository tells.
struct Cluster {
  /// What is known about the start of a cluster whose references can be checked.
  struct Origin {
    /// The syncs with which it begins. What they need was created by an installer.
    var roots: [Sync] = []
    /// Whether Flux was bootstrapped from this repository, and all its sources were followed.
    var isComplete = false
    /// Whether Flux applies the folder in which it begins.
    var appliesItself = false
    /// Whether Flux or Argo CD manages it from another cluster.
    var isRemote = false
    /// Whether some of its folders could not be built, so that any object may be missing.
    var hasFailures = false
  }

  var name: ByteString
  /// A name that does not depend on the working folder, or on how the input is named.
  var identifier: ByteString = ""
  var objects: [RenderedObject] = []
  /// The Namespaces that Argo CD creates, unless a manifest does.
  var namespaces: [ManagedNamespace] = []
  /// Whether Flux or Argo CD defines it. Otherwise the objects may belong to any cluster.
  var isDeclared = false
  /// Nil if its references are not checked.
  var origin: Origin?
}
