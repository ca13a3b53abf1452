package import KeelsonPrimitives

/// The authors that a member has learnt from a kube-apiserver's admission reviews (ADR 59).
///
/// A review has no user agent, so the place of the field manager holds the mark `observed`, or
/// `observed in POD`. Every release can store and print that.
extension ChangeAuthor {
  private static let mark: ByteString = "observed"
  private static let podMark: ByteString = "observed in "

  /// - Parameter pod: the pod to which the user's token is bound.
  package init(observing user: ByteString, in pod: ByteString?) {
    self.init(user: user, manager: pod.map { Self.podMark + $0 } ?? Self.mark)
  }

  package var isObserved: Bool { manager == Self.mark || isObservedInPod }

  var isObservedInPod: Bool { manager.hasPrefix(Self.podMark) }

  /// The name that the client gave for itself. Nil if only the objects can show it.
  package var tool: ByteString? { isEtcdClient || isObserved ? nil : manager }
}
