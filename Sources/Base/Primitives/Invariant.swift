/// Traps, in every build configuration, if a condition does not hold.
///
/// It uses `fatalError`, because `precondition` loses its message in release builds. Check one condition per call, and
/// include the values in the message.
@inlinable
public func invariant(
  _ condition: @autoclosure () -> Bool,
  _ message: @autoclosure () -> String,
  file: StaticString = #fileID,
  line: UInt = #line
) {
  if !condition() { fatalError("invariant violated: " + message(), file: file, line: line) }
}
