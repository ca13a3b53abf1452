public import KeelsonPrimitives

/// Pauses the built-in controllers of the whole cluster while a client copies objects into the store.
///
/// They would otherwise act on a partial copy. For example, the garbage collector would delete objects whose owners
/// have not been copied yet.
public enum ControllerPause {
  /// The controllers write nothing while this key exists and has a lease. The lease ends the pause if the client dies.
  public static let key = Bytes("/keelson/kubernetes/controllers-paused".utf8)
}
