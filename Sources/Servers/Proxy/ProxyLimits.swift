public enum ProxyLimits {
  /// The maximum number of proxied requests in progress. More get 429.
  public static let proxiedStreams = 16_384
  /// The maximum number of one user's requests to nodes and pods, or to one extension. More get 429.
  public static let proxiedStreamsOfOneUser = 2_048
  /// The maximum number of requests to one extension, so that a hung one leaves room. More get 429.
  public static let streamsOfOneExtension = 4_096
  /// The size of a request body that counts as one more request.
  public static let proxiedBodyBytesPerStream = 16_384
  /// The interval at which the credentials and permissions of an open stream are checked.
  public static let streamRecheckSeconds = 5
  /// How long a backend may be silent, except in an open stream or a long poll. The request then
  /// gets 504.
  public static let backendSilenceSeconds = 60
  /// The maximum size of an extension's response to a member's own request. A larger one fails the
  /// request.
  public static let extensionDocumentBytes = 16_777_216
  /// The maximum number of namespaces whose objects are being deleted from extensions. More wait.
  public static let extensionSweeps = 32
  /// The maximum number of host names that are being resolved. Requests for further ones fail.
  public static let proxyLookups = 32
}
