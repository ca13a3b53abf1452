internal import KeelsonCommandRuntime
internal import KeelsonObjectPrinting
package import KeelsonObjectSources
package import KeelsonPrimitives
internal import KeelsonStoredObjects

extension Completeness {
  /// Says on standard error what a list lacks, if anything.
  package func warn(about items: ByteString) {
    guard case .partial(let lacking) = self else { return }
    let text: ByteString = "the list of \(items) lacks \(lacking)"
    Output.writeError("Warning: \(TerminalText.printable(text))\n")
  }

  /// Returns whether a list lacks objects that cannot be read, and not only those that the user may
  /// not see. Only lists of the present are filtered by rights.
  package func lacksUnreadable(in source: any ObjectSource) -> Bool {
    self != .whole && source.traits.moment != nil
  }
}
