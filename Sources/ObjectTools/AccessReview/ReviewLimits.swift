public enum ReviewLimits {
  /// The combinations of verb, resource and name that are listed for one subject.
  public static let listedRights = 200_000
  /// The length of a line in an audit log that `suggest-role` reads.
  public static let reviewedLineBytes = 16 * 1024 * 1024
}
