internal import Documents
internal import Glibc
internal import KeelsonClient
internal import Primitives

/// The value of `--at` or `--to-time`: a duration before now, or an RFC 3339 time.
struct PastTime {
  private let text: String
  /// The time since the Unix epoch.
  let time: Duration

  /// Parses the flag's value. `now` is the current time since the Unix epoch.
  init(_ text: String, flag: String = "--at", now: Duration = PastTime.now) throws(Failure) {
    self.text = text
    if let age = GoSyntax.duration(text), age >= .zero {
      time = now - age
    } else if let seconds = Timestamp.seconds(ByteString(text)) {
      guard .seconds(seconds) <= now else {
        throw .badArguments("\(flag) \(text) is in the future")
      }
      // A time without a fraction means the end of that second, so a time from `kube history` selects that version.
      let digits = text.dropFirst(19).prefix { $0 == "." || $0.isNumber }
      let fraction = digits.isEmpty ? nil : GoSyntax.duration("0\(digits)s")
      time = .seconds(seconds) + (fraction ?? .nanoseconds(999_999_999))
    } else {
      throw .badArguments(
        "\(flag) \"\(text)\" is neither a duration such as 10m nor a time such as 2026-01-31T12:00:00Z"
      )
    }
  }

  /// Returns the revision that was current at this time.
  func revision(in store: KeelsonStore, hint: String = "") async throws -> Revision {
    let tooOld = Failure(
      .error, "--at \(text): the store's history does not reach back that far\(hint)")
    do {
      guard let revision = try await store.client.revision(at: time) else { throw tooOld }
      // Read at the revision now, so that a compaction error can name the requested time.
      _ = try await store.client.get(store.stored(Bytes("/registry/".utf8)), revision: revision)
      return revision
    } catch let error as KeelsonError where error.code == .compacted {
      throw tooOld
    } catch let error as KeelsonError where error.code == .unimplemented {
      throw Failure(.error, "--at: the server does not record times; use --revision")
    }
  }

  static var now: Duration {
    var time = timespec()
    unsafe clock_gettime(CLOCK_REALTIME, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }
}
