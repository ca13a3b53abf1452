/// The destination of debug lines. It is nil unless the log level is `debug`, so a call such as
/// `debugLog?.write("…", [details])` does not even evaluate its arguments at other levels.
package final class DebugLog: Sendable {
  package typealias Writer =
    @Sendable (
      _ message: String, _ details: [MemberNotice.Detail], _ file: String, _ line: UInt
    ) -> Void

  private let writer: Writer

  package init(_ writer: @escaping Writer) { self.writer = writer }

  package func write(
    _ message: String, _ details: [MemberNotice.Detail], file: String = #fileID, line: UInt = #line
  ) {
    writer(message, details, file, line)
  }
}
