/// The message sizes of etcd's protocol, on which clients, the transport and the store agree. All other limits
/// belong to the module that enforces them.
public enum ProtocolLimits {
  /// The default of `--max-request-bytes`. A larger request fails with InvalidArgument.
  public static let requestBytes = 1_572_864
  /// How much a gRPC message may exceed the request limit. A larger one fails with ResourceExhausted.
  public static let messageOverheadBytes = 524_288
  /// The maximum size of a response, which is also the limit of grpc-go clients. A larger one fails with
  /// ResourceExhausted.
  public static let responseBytes = 2_147_483_647
}
