public import Documents

/// A text with manifests that can be read more than once.
public protocol ManifestFile: Sendable {
  /// What messages call it.
  var name: String { get }

  /// How long it is, as far as that is known.
  var byteCount: Int? { get }

  /// Begins to read from the start.
  func open() throws(SourceError) -> any DocumentSource
}

extension ManifestFile {
  public var byteCount: Int? { nil }
}
