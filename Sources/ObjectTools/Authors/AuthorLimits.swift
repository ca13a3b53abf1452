/// The limits of the webhook that observes authors behind a kube-apiserver.
public enum AuthorLimits {
  /// The time for which kube-apiserver waits for the webhook. It then writes without it.
  public static let authorWebhookSeconds = 1
  /// How long after its review a write can get an author. After a review may have been lost, only
  /// creations get one for this long.
  public static let reviewValidSeconds = 3
  /// The number of reviews that wait for their writes. With more, the older half counts as lost.
  public static let waitingReviews = 32_768
  /// The size of a review. A larger one is refused, and its write has no author.
  public static let reviewBytes = 8 * 1024 * 1024

  /// The longest that kube-apiserver works on a request.
  static let requestSeconds = 60
}
