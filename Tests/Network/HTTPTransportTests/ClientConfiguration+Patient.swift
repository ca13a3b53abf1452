import KeelsonHTTPTransport

extension ClientConfiguration {
  /// A plaintext configuration with long timeouts, for tests that run beside a thousand others and may have to wait for
  /// a processor.
  static var patient: Self {
    var configuration = Self()
    configuration.connectSeconds = 60
    return configuration
  }
}
