internal import KeelsonCiphers
internal import KeelsonPrimitives
internal import Synchronization

/// The provider `kms`, version 2. The plugin encrypts a random seed, from which the key of each value is derived.
///
/// A process writes with one seed until the plugin's key ID changes, so few values need a call. A seed that could not be
/// decrypted is retried only by `refresh`, so that an outage does not tie up the threads that serve other resources.
final class KMSProvider: Sendable {
  private struct Entry {
    var seed: Result<Bytes, EncryptionError>
    var time: ContinuousClock.Instant
  }

  private struct State {
    /// The seed for writes, and the time of the last status that confirmed its key ID.
    var writing: (wrapped: WrappedSeed, seed: Bytes, confirmed: ContinuousClock.Instant)?
    var seeds: [WrappedSeed: Entry] = [:]
    /// Why the plugin is considered down.
    var outage: EncryptionError?
    var nextStatus: ContinuousClock.Instant
  }

  let plugin: KMSPlugin
  private let now: @Sendable () -> ContinuousClock.Instant
  private let state: Mutex<State>
  /// Serializes the first decryption of seeds, so that concurrent readers share one call.
  private let unwrapping = Mutex<Void>(())

  private static let infoBytes = 32
  /// The maximum number of seeds that one `refresh` retries.
  private static let retriesMax = 16

  init(
    _ settings: KMSPlugin.Settings,
    now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }
  ) {
    (plugin, self.now) = (KMSPlugin(settings: settings), now)
    state = Mutex(State(nextStatus: now()))
  }

  var outage: EncryptionError? { state.withLock { $0.outage } }

  /// The key ID of new values; nil until the plugin has responded.
  var keyID: Bytes? { state.withLock { $0.writing?.wrapped.keyID } }

  // MARK: Values

  /// Returns the `EncryptedObject` message of a value. It never calls the plugin.
  func sealed(_ plaintext: Bytes, at key: Bytes) throws(EncryptionError) -> Bytes {
    let (writing, outage) = state.withLock { ($0.writing, $0.outage) }
    guard let writing, now() < writing.confirmed + .seconds(EncryptionLimits.kmsWriteSeconds) else {
      throw outage ?? plugin.failure("it has not confirmed its key")
    }
    let info = Bytes.random(count: Self.infoBytes)
    return writing.wrapped.encoded(
      with: info + Self.cipher(writing.seed, info, key).sealed(plaintext))
  }

  /// Decrypts the `EncryptedObject` message at an offset. Returns nil if it is malformed or not authentic.
  func opened(
    _ value: Bytes, from start: Int, at key: Bytes, mayBlock: Bool
  ) throws(EncryptionError) -> (plaintext: Bytes, isStale: Bool)? {
    guard let (wrapped, data) = WrappedSeed.decode(value, from: start) else { return nil }
    let seed = try seed(of: wrapped, mayBlock: mayBlock)
    let plaintext =
      wrapped.derivesKeys
      ? Self.cipher(seed, Bytes(data.prefix(Self.infoBytes)), key).opened(
        data.dropFirst(Self.infoBytes))
      : AESGCM(key: seed, associatedData: key).opened(data)
    return plaintext.map { ($0, !wrapped.derivesKeys || wrapped.keyID != keyID ?? wrapped.keyID) }
  }

  /// Derives a value's key with HKDF-Expand (RFC 5869), whose first block is one HMAC.
  private static func cipher(_ seed: Bytes, _ info: Bytes, _ key: Bytes) -> AESGCM {
    AESGCM(key: hmacSHA256(key: seed, info + [1]), associatedData: key)
  }

  // MARK: Seeds

  private func seed(of wrapped: WrappedSeed, mayBlock: Bool) throws(EncryptionError) -> Bytes {
    if let cached = cached(wrapped) { return try cached.get() }
    guard mayBlock else { throw plugin.failure("it must be called first", .wouldBlock) }
    return try unwrapping.withLock { _ in
      if let cached = cached(wrapped) { return cached }
      return outage.map { note(.failure($0), for: wrapped) } ?? unwrap(wrapped)
    }.get()
  }

  private func cached(_ wrapped: WrappedSeed) -> Result<Bytes, EncryptionError>? {
    state.withLock { state in
      if let writing = state.writing, writing.wrapped == wrapped { return .success(writing.seed) }
      return state.seeds[wrapped]?.seed
    }
  }

  private func unwrap(_ wrapped: WrappedSeed) -> Result<Bytes, EncryptionError> {
    note(Result { () throws(EncryptionError) in try plugin.unwrap(wrapped) }, for: wrapped)
  }

  @discardableResult
  private func note(_ seed: Result<Bytes, EncryptionError>, for wrapped: WrappedSeed) -> Result<
    Bytes, EncryptionError
  > {
    state.withLock { state in
      if state.seeds.count >= EncryptionLimits.kmsSeeds, state.seeds[wrapped] == nil,
        let oldest = state.seeds.min(by: { $0.value.time < $1.value.time })
      {
        state.seeds[oldest.key] = nil
      }
      state.seeds[wrapped] = Entry(seed: seed, time: now())
      guard case .failure(let error) = seed else { return }
      if error.kind == .kmsUnavailable { state.outage = error }
      state.nextStatus = min(state.nextStatus, now() + .seconds(EncryptionLimits.kmsRetrySeconds))
    }
    return seed
  }

  /// Checks the plugin's status if that is due, replaces the seed if the key ID has changed, and retries failed seeds. Blocks.
  /// - Returns: whether a value has become readable.
  @discardableResult
  func refresh() -> Bool {
    let start = now()
    let isDue = state.withLock { state in
      if start < state.nextStatus { return false }
      state.nextStatus = start + .seconds(EncryptionLimits.kmsStatusSeconds)
      return true
    }
    guard isDue else { return false }
    do throws(EncryptionError) { try confirmKey(at: start) } catch {
      state.withLock {
        ($0.outage, $0.nextStatus) = (error, now() + .seconds(EncryptionLimits.kmsRetrySeconds))
      }
      return false
    }
    // Seeds expire only while the plugin is healthy, so that reads outlast an outage.
    let failed = state.withLock { state in
      state.seeds = state.seeds.filter {
        start < $0.value.time + .seconds(EncryptionLimits.kmsSeedSeconds)
      }
      return state.seeds.filter { (try? $0.value.seed.get()) == nil }.sorted {
        $0.value.time < $1.value.time
      }.map(\.key)
    }
    if failed.count > Self.retriesMax { state.withLock { $0.nextStatus = start } }
    var hasRecovered = false
    for wrapped in failed.prefix(Self.retriesMax) where outage == nil {
      if case .success = unwrap(wrapped) { hasRecovered = true }
    }
    return hasRecovered
  }

  private func confirmKey(at time: ContinuousClock.Instant) throws(EncryptionError) {
    let current = try plugin.keyID()
    if current != keyID {
      let seed = Bytes.random(count: 32)
      let wrapped = try plugin.wrap(seed)
      guard wrapped.keyID == current else {
        throw plugin.failure("it encrypts with another key ID than it reports")
      }
      if let former = state.withLock({ $0.writing }) {
        note(.success(former.seed), for: former.wrapped)
      }
      state.withLock { $0.writing = (wrapped, seed, time) }
    }
    state.withLock {
      $0.writing?.confirmed = time
      $0.outage = nil
    }
  }
}
