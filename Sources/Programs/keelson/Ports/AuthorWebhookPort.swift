internal import KeelsonAuthorObserver
internal import KeelsonEtcdAPI
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember

/// Keeps the port of the webhook for authors open while that is registered, and reports why it cannot.
struct AuthorWebhookPort: Sendable {
  private let listener: WebhookListener
  private let member: Member
  private let health: MemberHealth

  private static let interval = Duration.milliseconds(500)

  init(_ observer: AuthorObserver, _ settings: ServerSettings, of member: Member) {
    var configuration = ServerConfiguration()
    if let own = settings.tls {
      // kube-apiserver shows a webhook no certificate unless it has a flag for that.
      var tls = settings.tlsOptions
      tls.certificateFile = own.certificateFile
      tls.privateKeyFile = own.privateKeyFile
      let files = TLSFileTimes(tls)
      configuration.tls = tls
      configuration.tlsGeneration = { files.generation }
    }
    listener = WebhookListener(
      observer, DecryptingStore(member.store, settings.keys.encryption), configuration)
    self.member = member
    health = settings.api.health
  }

  func start() {
    Task {
      repeat {
        // A mirror's copy has the configuration of another cluster.
        if member.isReady, !member.store.isMirrorCopy {
          health.report([await listener.update().map(Self.problem)], from: .authors)
        }
      } while (try? await Task.sleep(for: Self.interval)) != nil
    }
  }

  private static func problem(_ obstacle: WebhookListener.Obstacle) -> Problem {
    let advice: String
    var details: [MemberNotice.Detail] = []
    switch obstacle {
    case .unreadableConfiguration:
      advice = "The webhook's configuration is encrypted or was edited."
    case .noCertificate:
      advice = "The member needs a --cert-file that is valid for 127.0.0.1."
    case .cannotListen(let error):
      advice = "The member cannot listen on the webhook's port. Its log has the reason."
      details = [.init("error", error)]
    }
    return Problem(
      .authorsNotObserved, .warning, "the member does not observe authors",
      advice: advice + " 'kubectl keelson observe-authors --off' removes the webhook.",
      details: details)
  }
}
