internal import KeelsonAPIMachinery
internal import KeelsonAuthors
package import KeelsonHTTPServer
internal import KeelsonHTTPTransport
package import KeelsonKubernetesRuntime
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization

/// Serves the webhook of an `AuthorObserver` while the store has its configuration.
///
/// It has a thread of its own, so that no client of the store delays a review, and no review a client.
package actor WebhookListener {
  /// Why a member does not hear a registered webhook.
  package enum Obstacle: Sendable {
    case unreadableConfiguration
    case noCertificate
    case cannotListen(String)
  }

  private let observer: AuthorObserver
  private let store: DecryptingStore
  private var configuration: ServerConfiguration
  private var listening: (server: HTTPServer, port: Int)?

  private static let memoryBytes = 4 * AuthorLimits.reviewBytes

  /// - Parameter configuration: has the member's serving certificate, if there is one.
  package init(
    _ observer: AuthorObserver, _ store: DecryptingStore, _ configuration: ServerConfiguration
  ) {
    self.observer = observer
    self.store = store
    self.configuration = configuration
    self.configuration.http = observer
    self.configuration.maxBodyBytes = AuthorLimits.reviewBytes
  }

  /// Opens, moves or closes the port, as the stored configuration says.
  package func update() async -> Obstacle? {
    let port: Int?
    do throws(APIError) {
      guard let record = try store.readRecord(AuthorWebhook.key) else {
        await close()
        return nil
      }
      port = StoredValue(record.value).object.flatMap(AuthorWebhook.port)
    } catch {
      port = nil
    }
    if port != nil, port == listening?.port { return nil }

    await close()
    guard let port else { return .unreadableConfiguration }
    guard configuration.tls != nil else { return .noCertificate }
    return await open(port)
  }

  private func open(_ port: Int) async -> Obstacle? {
    let server = HTTPServer(memory: MemoryBudget(capacity: Self.memoryBytes))
    do {
      _ = try await server.bind(
        to: .tcp(host: AuthorWebhook.host, port: port), configuration: configuration)
    } catch {
      await server.shutdown(graceSeconds: 0)
      return .cannotListen("\(error)")
    }

    observer.begin()
    server.sampleLag { [observer] _ in observer.noteAlive() }
    listening = (server, port)
    return nil
  }

  private func close() async {
    guard let server = listening.take()?.server else { return }
    observer.end()
    await server.shutdown(graceSeconds: 0)
  }
}
