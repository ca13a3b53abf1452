internal import KeelsonPrimitives

/// A configuration file whose changes a running member applies.
struct FollowedFile: Sendable {
  let flag: String
  let path: String
  /// The content at the start.
  let text: Bytes

  /// Returns nil if the flag is not set.
  init?(flag: String, _ values: FlagValues) throws(FlagError) {
    path = values.text(flag)
    if path.isEmpty { return nil }

    self.flag = flag
    text = try ConfigurationFile.bytes(of: path, flag: flag)
  }

  func failure(_ reason: String) -> FlagError {
    FlagError(description: "--\(flag) \(path): \(reason)")
  }

  /// Reads the file every second, until the server stops.
  /// - Parameter apply: gets each new content. A content that it refuses is offered again, because
  ///   it may name a file that is written later.
  /// - Parameter report: gets each new failure, and nil once the file is in use again.
  func follow(
    while isRunning: () -> Bool, apply: (Bytes) throws(FlagError) -> Void,
    report: (String?) -> Void
  ) async {
    var applied = text
    var reported: String?
    while (try? await Task.sleep(for: .seconds(1))) != nil, isRunning() {
      var failure: String?
      do throws(FlagError) {
        let current = try ConfigurationFile.bytes(of: path, flag: flag)
        if current != applied {
          try apply(current)
          applied = current
        }
      } catch { failure = error.description }

      if failure != reported {
        report(failure)
        reported = failure
      }
    }
  }
}
