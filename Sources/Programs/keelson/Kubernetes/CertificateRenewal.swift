internal import Glibc
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonEtcdAPI
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonPrimitives
internal import Logging
internal import Synchronization

/// Keeps the serving certificate and the administrator's kubeconfig of a member valid.
struct CertificateRenewal: Sendable {
  let files: KubernetesFiles
  let source: ClusterCASource
  let addresses: KubernetesAddresses
  /// The server's URL in the kubeconfig.
  let url: String
  let gauges: CredentialGauges
  let health: MemberHealth
  let logger: Logger

  /// Issues the certificates that are missing or no longer fit.
  func prepareFiles(_ authority: ClusterCA) throws {
    try files.prepare(authority, hosts: addresses.hosts, url: url) { days in
      logger.warning(
        "the CA of the Kubernetes API expires soon, and no certificate is valid for longer",
        metadata: [
          "days": "\(days)",
          "advice":
            "check the clock; if it is right, replace the CA (docs/access/manage-certificates.md)",
        ])
    }
  }

  /// Reissues the certificates after a revocation or a change of the CA, and when they are not
  /// valid now or expire soon. The listeners reload them. A failure is retried each second.
  func follow(
    _ first: ClusterCA, for clients: AuthenticationOptions, of server: KubernetesServer
  ) async throws {
    var authority = first
    // Starting with no revisions makes the first iteration pick up revocations since the CA was read.
    var seen: [Int64] = []
    var done: [Int64] = []
    var schedule = RenewalSchedule()
    while let api = server.api {
      let now = Int64(time(nil))
      let present = source.version
      if present != done || schedule.isDue(at: now) {
        do {
          if let new = try source.read() {
            if new.bundle != authority.bundle {
              api.replaceAuthorities(new.bundle)
              logger.info("the CAs of the Kubernetes API have changed")
            }
            authority = new
            clients.replaceAdministratorToken(
              ByteString(new.token), notBefore: new.administratorNotBefore)
          }
          try prepareFiles(authority)
          done = present
          gauges.caRevision.store(present[0], ordering: .relaxed)
          health.report([], from: .renewal)
          schedule.recordCheck(from: now, to: Int64(time(nil)))
        } catch {
          let title = "the certificates of the Kubernetes API can't be renewed"
          health.report([Problem(.certificateNotRenewed, title, error: "\(error)")], from: .renewal)
          schedule.lastCheck = nil
        }
        // This also closes the watches of the previous administrator token, which was replaced above.
        if present != seen { api.endRevokedWatches() }
        seen = present
      }
      try await Task.sleep(for: KubernetesServer.pause)
    }
  }
}
