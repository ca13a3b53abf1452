internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport

/// Keeps a member's ports from ever serving its store without authentication (ADR 46).
enum PortGuards {
  private static let allowing = "restart the member with --allow-unauthenticated-etcd"

  /// Refuses the changes after which the member would not start again.
  static func restrictChanges(in router: inout CallRouter, _ configuration: APIConfiguration) {
    if configuration.hasPortNeedingLogin {
      router.restrict("/etcdserverpb.Auth/AuthDisable") { _ in
        CallStatus(
          .failedPrecondition,
          "keelson: authentication is all that protects the etcd port; first require client"
            + " certificates, or \(allowing)")
      }
    }
    if !configuration.acceptsPeers {
      router.restrict("/etcdserverpb.Cluster/MemberAdd") { _ in
        CallStatus(
          .failedPrecondition,
          "keelson: the peer port is closed, because it has no authentication; first set https peer"
            + " URLs with --peer-trusted-ca-file, or \(allowing)")
      }
    }
  }

  /// Returns the methods for a port that relies on authentication. That can be off there before the member has joined
  /// its cluster, or if it was disabled through another member.
  static func needingLogin(_ router: CallRouter, _ access: Authorizer) -> CallRouter {
    let refusal = CallStatus(
      .unavailable, "keelson: this port is closed while authentication is not enabled")
    var guarded = router
    for path in router.paths {
      if case .open = MethodPermissions.of(path) { continue }
      guarded.restrict(path) { _ in access.isEnabled ? nil : refusal }
    }
    return guarded
  }
}
