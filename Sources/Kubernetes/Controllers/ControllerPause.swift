public import Primitives

/// Pauses a cluster's controllers, on whichever member leads, while a client copies objects into the store.
///
/// Controllers would act on a partial copy: the garbage collector, for one, deletes objects whose owners have not arrived yet.
public enum ControllerPause {
  /// The controllers write nothing while this key exists and has a lease. The lease ends the pause if the client dies.
  public static let key = Bytes("/keelson/kubernetes/controllers-paused".utf8)
}
