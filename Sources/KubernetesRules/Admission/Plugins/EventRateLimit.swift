internal import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import Synchronization

/// One limit of the EventRateLimit plugin, with a token bucket for each recently used key.
///
/// Source: https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/#eventratelimit.
package final class EventRateLimit: Hashable, Sendable {
  enum Scope: ByteString {
    case server = "Server"
    case namespace = "Namespace"
    case user = "User"
    case sourceAndObject = "SourceAndObject"
  }

  private struct Bucket {
    var tokens: Int64
    var seconds: Int64
  }

  /// By the hash of the key, whose length a client chooses. When `recent` is full, it replaces `older`.
  private struct Buckets {
    var recent: [Int: Bucket] = [:]
    var older: [Int: Bucket] = [:]
  }

  let scope: Scope
  private let tokensPerSecond: Int64
  private let burst: Int64
  private let cacheSize: Int64
  private let buckets = Mutex(Buckets())

  /// Reads the plugin's configuration.
  static func all(in field: ConfigurationField) throws -> [EventRateLimit] {
    try field.requireKind("Configuration", group: "eventratelimit.admission.k8s.io")
    try field.allow("apiVersion", "kind", "limits")
    return try field["limits"].elements().map(EventRateLimit.init)
  }

  private init(_ field: ConfigurationField) throws {
    try field.allow("type", "qps", "burst", "cacheSize")
    guard let scope = Scope(rawValue: try field["type"].required()) else {
      throw field["type"].failure("must be Server, Namespace, User or SourceAndObject")
    }
    self.scope = scope
    tokensPerSecond = try field["qps"].integer(from: 1)
    burst = try field["burst"].integer(from: 1)
    let size = try field["cacheSize"].integer(from: 0)
    cacheSize = size == 0 ? 4_096 : size
  }

  /// Returns false if the key's bucket is empty.
  func takeToken(for key: ByteString, at seconds: Int64) -> Bool {
    let hash = key.hashValue
    return buckets.withLock { buckets in
      var bucket =
        buckets.recent[hash] ?? buckets.older[hash] ?? Bucket(tokens: burst, seconds: seconds)
      let elapsed = seconds - bucket.seconds
      bucket.tokens = min(burst, bucket.tokens + min(max(elapsed, 0), burst) * tokensPerSecond)
      // Slow requests arrive out of order, but a longer step back is a correction of the clock.
      if elapsed > 0 || elapsed < -60 { bucket.seconds = seconds }

      let isAllowed = bucket.tokens > 0
      if isAllowed { bucket.tokens -= 1 }

      buckets.recent[hash] = bucket
      if buckets.recent.count >= cacheSize { buckets = Buckets(older: buckets.recent) }
      return isAllowed
    }
  }

  package static func == (left: EventRateLimit, right: EventRateLimit) -> Bool { left === right }

  package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}
