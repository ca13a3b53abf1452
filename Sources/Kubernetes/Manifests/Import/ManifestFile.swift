public import Documents

/// A source of manifests that can be read more than once.
public protocol ManifestFile: Sendable {
  var name: String { get }

  /// The file's size; nil if it is unknown.
  var byteCount: Int? { get }

  func open() throws(SourceError) -> any DocumentSource
}

extension ManifestFile {
  public var byteCount: Int? { nil }
}
