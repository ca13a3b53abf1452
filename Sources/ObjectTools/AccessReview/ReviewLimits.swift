public enum ReviewLimits {
  /// The combinations of verb, resource and name that are listed for one subject. The review
  /// reports that it has not seen the rest.
  public static let listedRights = 200_000
  /// The length of a line in an audit log that `suggest-role` reads. The command reports that it
  /// has not seen a longer one.
  public static let reviewedLineBytes = 16 * 1024 * 1024
}
