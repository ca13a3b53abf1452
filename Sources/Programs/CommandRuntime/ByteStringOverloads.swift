internal import KeelsonObjectPrinting
package import KeelsonPrimitives

// Arguments and files are `String`s, and the Kubernetes modules return `ByteString`s. Both get printed.

extension Output {
  @_disfavoredOverload package static func write(_ text: ByteString) { write(String(text)) }

  @_disfavoredOverload package static func writeError(_ text: ByteString) {
    writeError(String(text))
  }
}

extension Failure {
  @_disfavoredOverload
  package init(_ status: ExitStatus, _ message: ByteString, cause: (any Error)? = nil) {
    self.init(status, String(message), cause: cause)
  }
}

extension TerminalText {
  package static func printable(_ text: String) -> String { String(printable(ByteString(text))) }
}
