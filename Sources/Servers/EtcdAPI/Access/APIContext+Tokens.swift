internal import KeelsonHTTPServer
internal import KeelsonMember

/// Clients log in at one member and send the token to another, which may not have applied the login yet.
extension APIContext {
  /// Makes every call whose token may be newer than this member's state wait for a read barrier.
  func awaitNewTokens(in router: inout CallRouter) {
    for path in router.paths {
      if case .open = MethodPermissions.of(path) { continue }
      router.delay(path) { call in
        self.access.mayLagBehindToken(of: call) && self.refusal(of: call) == nil
      } until: { call, proceed in
        // If the barrier fails, the call is authorized by what the member knows, and is audited like any other.
        self.member.linearizableRead { _ in call.execute(proceed) }
      }
    }
  }
}
