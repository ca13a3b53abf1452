internal import KeelsonObjectPrinting
internal import KeelsonPrimitives

// Arguments and files are `String`s, and the Kubernetes modules return `ByteString`s. Both get printed.

extension Output {
  @_disfavoredOverload static func write(_ text: ByteString) { write(String(text)) }

  @_disfavoredOverload static func writeError(_ text: ByteString) { writeError(String(text)) }
}

extension Failure {
  @_disfavoredOverload
  init(_ status: ExitStatus, _ message: ByteString, cause: (any Error)? = nil) {
    self.init(status, String(message), cause: cause)
  }
}

extension TerminalText {
  static func printable(_ text: String) -> String { String(printable(ByteString(text))) }
}
