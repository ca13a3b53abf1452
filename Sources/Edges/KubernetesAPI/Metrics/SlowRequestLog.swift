internal import Member

/// Tells the log of requests that took longer than an operator wants to see, and what they waited for: a line for each,
/// unless they are too many.
final class SlowRequestLog: Sendable {
  /// A request that has been answered.
  struct Request {
    /// What it did, as metrics have it.
    var verb: String
    /// The resource, with the part of the object that was meant; empty for what is no object.
    var resource: String
    /// The path with the query.
    var target: String
    var user: String
    var remoteAddress: String
  }

  private let nanosecondsMax: Int64
  private let log: @Sendable (MemberNotice) -> Void
  private let allowance = LogRateLimiter()

  /// Bytes of a text from outside that a line has. Beyond: it is cut off.
  private static let textMax = 256

  /// - Parameter nanosecondsMax: what longer requests take is told.
  init(nanosecondsMax: Int64, _ log: @escaping @Sendable (MemberNotice) -> Void) {
    self.nanosecondsMax = nanosecondsMax
    self.log = log
  }

  /// Whether a request took too long. What the client itself took to read the answer does not count.
  func includes(nanoseconds: Int64, _ times: RequestTimes) -> Bool {
    nanoseconds - times[.client] > nanosecondsMax
  }

  /// Takes note of a request that took too long.
  func note(_ request: Request, nanoseconds: Int64, _ times: RequestTimes) {
    guard let suppressed = allowance.take() else { return }
    var details = [
      MemberNotice.Detail("verb", request.verb), .init("request", Self.quoted(request.target)),
      .init("user", Self.quoted(request.user)), .init("remote", request.remoteAddress),
      .init("took-ms", "\(nanoseconds / 1_000_000)"),
    ]
    if !request.resource.isEmpty { details.append(.init("resource", request.resource)) }
    var parts = RequestTimes.Part.allCases.map { ("\($0)", times[$0]) }
    // What nobody was waited for: objects were read, checked and written down.
    parts.append(("work", nanoseconds - parts.reduce(0) { $0 + $1.1 }))
    for (name, time) in parts where time >= 1_000_000 {
      details.append(.init("\(name)-ms", "\(time / 1_000_000)"))
    }
    if let longest = parts.max(by: { $0.1 < $1.1 }) { details.append(.init("longest", longest.0)) }
    if suppressed > 0 { details.append(.init("others", "\(suppressed)")) }
    log(MemberNotice(.warning, "a request took long", details))
  }

  /// A text from outside, in quotes and on one line.
  private static func quoted(_ text: String) -> String {
    if text.utf8.count <= textMax { return text.debugDescription }
    return String(decoding: text.utf8.prefix(textMax), as: UTF8.self).debugDescription + "…"
  }
}
