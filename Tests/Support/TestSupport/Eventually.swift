import Foundation

/// A condition that did not hold in time.
public struct WaitTimeout: Error, CustomStringConvertible {
  /// What the test waited for, and where.
  public let description: String

  init(_ what: String, _ seconds: Double, _ file: StaticString, _ line: UInt) {
    description = "\(file):\(line): waited \(seconds) s for \(what)"
  }
}

/// Polls until `value` returns one. The timeout only ends a test that hangs: it is not a bound on speed.
@discardableResult
public func eventually<Value>(
  _ what: @autoclosure () -> String, seconds: Double = 30, file: StaticString = #fileID,
  line: UInt = #line, _ value: () async throws -> Value?
) async throws -> Value {
  let deadline = ContinuousClock.now + .seconds(seconds)
  var pause = Duration.milliseconds(1)
  while true {
    // Read first, so that the last attempt starts after the deadline even if this process was stalled.
    let isLate = ContinuousClock.now >= deadline
    if let found = try await value() { return found }
    if isLate { throw WaitTimeout(what(), seconds, file, line) }
    try await Task.sleep(for: pause)
    pause = min(pause * 2, .milliseconds(50))
  }
}

/// Polls until `condition` holds.
public func waitUntil(
  _ what: @autoclosure () -> String, seconds: Double = 30, file: StaticString = #fileID,
  line: UInt = #line, _ condition: () async throws -> Bool
) async throws {
  try await eventually(what(), seconds: seconds, file: file, line: line) {
    try await condition() ? true : nil
  }
}

/// Blocks the thread until `condition` holds, for synchronous tests.
public func blockUntil(
  _ what: @autoclosure () -> String, seconds: Double = 30, file: StaticString = #fileID,
  line: UInt = #line, _ condition: () throws -> Bool
) throws {
  let deadline = ContinuousClock.now + .seconds(seconds)
  while true {
    let isLate = ContinuousClock.now >= deadline
    if try condition() { return }
    if isLate { throw WaitTimeout(what(), seconds, file, line) }
    usleep(2_000)
  }
}
