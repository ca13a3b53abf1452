import Glibc
import Testing

/// Fails a test whose work is quadratic. Unlike a time limit, it does not depend on the machine's load.
struct CPULimit: TestTrait, TestScoping {
  let seconds: Int

  func provideScope(
    for test: Test, testCase: Test.Case?,
    performing function: @concurrent @Sendable () async throws -> Void
  ) async throws {
    // The process runs one test at a time.
    let start = clock()
    try await function()
    #expect((clock() - start) / 1_000_000 < seconds, sourceLocation: test.sourceLocation)
  }
}
