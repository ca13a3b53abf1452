package import Testing

/// Makes a test start the programs that were built with it, even if others are under test.
package struct TestHooksTrait: TestTrait, SuiteTrait, TestScoping {
  @TaskLocal static var isActive = false

  package func provideScope(
    for test: Test, testCase: Test.Case?,
    performing function: @concurrent @Sendable () async throws -> Void
  ) async throws {
    try await Self.$isActive.withValue(true) { try await function() }
  }
}

extension Trait where Self == TestHooksTrait {
  /// For a test that sets a `TEST_` variable, which the release programs ignore.
  package static var testHooks: Self { TestHooksTrait() }
}
