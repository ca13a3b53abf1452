internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives

extension Completeness {
  /// Says on standard error what a list lacks, if anything.
  func warn(about items: ByteString) {
    guard case .partial(let lacking) = self else { return }
    let text: ByteString = "the list of \(items) lacks \(lacking)"
    Output.writeError("Warning: \(TerminalText.printable(text))\n")
  }
}
