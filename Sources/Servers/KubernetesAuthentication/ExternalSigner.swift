internal import KeelsonAPIMachinery
package import KeelsonAuthentication
internal import KeelsonIdentity
internal import KeelsonKubernetesRuntime
package import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

/// Has service account tokens signed by another process, and keeps that process's public keys up to date.
///
/// While the signer is down, no token is issued, and the last keys go on verifying.
package final class ExternalSigner: Sendable {
  private struct State {
    var keySet: SignerPlugin.KeySet
    var hasFailed = false
    var isFetching = false
    /// The completions that wait for the next fetch.
    var waiting: [@Sendable () -> Void] = []
    var signingCount = 0
  }

  /// The pause after a fetch. Any client can ask for one, with a token that names an unknown key.
  private static let fetchPause = Duration.milliseconds(100)
  /// The longest wait for the next fetch after a failed one.
  private static let retrySeconds: Int64 = 10
  /// The maximum number of tokens that wait for their signatures. Further requests get 429.
  private static let signingCountMax = 1_024

  private let plugin: SignerPlugin
  private let lifetimeMax: Int64
  private let log: @Sendable (MemberNotice) -> Void
  private let state: Mutex<State>

  /// Asks the signer for its limits and its keys, and fetches the keys again for as long as this object lives.
  /// - Parameter path: the signer's Unix socket, or `@name` for an abstract one.
  package init(path: String, log: @escaping @Sendable (MemberNotice) -> Void)
    async throws(SignerError)
  {
    let plugin = SignerPlugin(path: path)
    let lifetimeMax = try await plugin.lifetimeMax()
    let keySet = try await plugin.keys()
    self.plugin = plugin
    self.lifetimeMax = lifetimeMax
    self.log = log
    state = Mutex(State(keySet: keySet))

    Task { [weak self] in
      while let seconds = self?.secondsUntilFetch {
        try await Task.sleep(for: .seconds(seconds))
        await self?.fetch()
      }
    }
  }

  var keySet: SignerPlugin.KeySet { state.withLock { $0.keySet } }

  /// Returns the rules with lifetimes that the signer supports.
  package func limiting(_ rules: TokenRules) throws(SignerError) -> TokenRules {
    if let seconds = rules.secondsMax, seconds > lifetimeMax {
      throw SignerError(
        "--service-account-max-token-expiration exceeds the signer's limit of \(lifetimeMax) seconds"
      )
    }

    var limited = rules
    limited.secondsMax = rules.secondsMax ?? lifetimeMax
    limited.extendedSeconds = min(rules.extendedSeconds, lifetimeMax)
    return limited
  }

  // MARK: Signing

  /// Signs JSON claims.
  /// - Parameter completion: called once, on any thread. It must not block.
  func sign(_ claims: Bytes, completion: @escaping @Sendable (Result<ByteString, APIError>) -> Void)
  {
    let isAccepted = state.withLock { state in
      if state.signingCount == Self.signingCountMax { return false }
      state.signingCount += 1
      return true
    }
    guard isAccepted else { return completion(.failure(.tooManyRequests)) }

    Task {
      defer { state.withLock { $0.signingCount -= 1 } }
      do throws(SignerError) {
        completion(.success(try await token(for: claims)))
      } catch {
        completion(.failure(.internalError("failed to generate token: \(error.description)")))
      }
    }
  }

  private func token(for claims: Bytes) async throws(SignerError) -> ByteString {
    let token = try await plugin.sign(claims)
    if !keySet.keys.contains(where: { $0.id == token.keyID }) { await fetch() }

    // Other services could not verify the token. Such a key is only meant for tokens that exist already.
    if keySet.keys.contains(where: { $0.id == token.keyID && !$0.isPublished }) {
      throw SignerError(
        "while validating header: key used for signing JWT (kid: \(token.keyID)) is excluded from "
          + "OIDC discovery docs")
    }
    return token.text
  }

  // MARK: Keys

  private var secondsUntilFetch: Int64 {
    state.withLock { min($0.keySet.refreshSeconds, $0.hasFailed ? Self.retrySeconds : .max) }
  }

  private func fetch() async {
    await withCheckedContinuation { continuation in fetch { continuation.resume() } }
  }

  /// Waits for a fetch that starts after this call. Concurrent callers share it.
  /// - Parameter completion: called once, on any thread, even if the fetch fails, and at once if too many wait.
  func fetch(_ completion: @escaping @Sendable () -> Void) {
    var starts = false
    let waits = state.withLock { state in
      guard state.waiting.count < KubernetesLimits.waitingTokenChecks else { return false }
      state.waiting.append(completion)
      starts = !state.isFetching
      state.isFetching = true
      return true
    }

    if starts { Task { await serveWaiting() } }
    if !waits { completion() }
  }

  private func serveWaiting() async {
    while true {
      let waiting = state.withLock { state in
        state.isFetching = !state.waiting.isEmpty
        defer { state.waiting = [] }
        return state.waiting
      }
      if waiting.isEmpty { return }

      await replaceKeys()
      for completion in waiting { completion() }
      try? await Task.sleep(for: Self.fetchPause)
    }
  }

  private func replaceKeys() async {
    do throws(SignerError) {
      let keySet = try await plugin.keys()
      state.withLock { state in
        state.keySet = keySet
        state.hasFailed = false
      }
    } catch {
      // Clients can cause many fetches, so only the first failure in a row is logged.
      if state.withLock({ exchange(&$0.hasFailed, with: true) }) { return }
      log(
        MemberNotice(
          .warning, "the keys of the token signer can't be fetched, so the last ones stay in use",
          [.init("endpoint", plugin.path), .init("error", error.description)]))
    }
  }
}
