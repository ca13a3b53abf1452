package import KeelsonPrimitives
internal import KeelsonStoredObjects

/// Whether a source has returned all that was selected.
///
/// No function that returns it has a discardable result. So a command that neither fails nor says
/// what is missing does not compile.
package enum Completeness: Equatable, Sendable {
  case whole
  /// `lacking` is a noun phrase that says what is missing, and why.
  case partial(lacking: ByteString)

  /// Throws unless nothing is missing.
  package func require() throws {
    guard case .partial(let lacking) = self else { return }
    throw SourceFailure("the result is incomplete: it lacks \(lacking)")
  }
}
