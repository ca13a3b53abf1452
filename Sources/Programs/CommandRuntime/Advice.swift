/// What a user can do about an error.
///
/// Any command can fail with a given cause, also `del` and `compaction`. So advice must never lead
/// to a wider range or to the newest revision.
package enum Advice: Equatable, Sendable, ExpressibleByStringInterpolation {
  /// One or two full sentences.
  case text(String)
  /// Leads to the help of the command that has failed.
  case usage

  package init(stringLiteral text: String) { self = .text(text) }
}

/// An error that knows its remedy. A `Failure` with such a cause carries the advice on.
package protocol AdvisingError: Error {
  var advice: Advice? { get }
}
