extension ServerCall {
  /// Replaces the server's limit on uncompressed request messages for this call, as for an authenticated caller.
  ///
  /// The handler of a streaming method must call this before it returns, while no message has arrived.
  public func setMessageLimit(bytes: Int) { input = RequestMessageBuffer(limit: bytes) }
}
