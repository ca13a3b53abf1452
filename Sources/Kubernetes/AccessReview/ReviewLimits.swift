package enum ReviewLimits {
  /// The combinations of verb, resource and name that are listed for one subject.
  package static let listedRights = 200_000
  /// The length of a line in an audit log that `suggest-role` reads.
  package static let reviewedLineBytes = 16 * 1024 * 1024
}
