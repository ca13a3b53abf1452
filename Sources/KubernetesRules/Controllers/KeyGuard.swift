package import KeelsonPrimitives

/// Surrounds the work on each key, so that a server can skip a key that makes it crash.
package protocol KeyGuard: Sendable {
  /// Runs `body`, or returns nil if the key is skipped.
  func run<Output, Failure>(for key: Bytes, _ body: () throws(Failure) -> Output) throws(Failure)
    -> Output?
}

/// Skips no key.
package struct NoKeyGuard: KeyGuard {
  package init() {}

  package func run<Output, Failure>(for key: Bytes, _ body: () throws(Failure) -> Output)
    throws(Failure) -> Output?
  { try body() }
}
