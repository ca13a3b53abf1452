public import APIMachinery
public import Documents

/// What is wrong with a manifest, and where.
public struct ManifestError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The file's name as it was given; `-` for standard input.
  public var file: String
  /// Where in the file; nil if it is about the file as a whole.
  public var position: Position?
  /// What is wrong, for a person.
  public var message: String
  /// The same in the terms of the Kubernetes API; nil for what it refuses before it looks at single fields.
  public var cause: FieldError?

  /// Describes what is wrong.
  public init(file: String, position: Position?, message: String) {
    self.file = file
    self.position = position
    self.message = message
  }

  /// Describes what an API server would refuse.
  public init(file: String, position: Position?, cause: FieldError) {
    self.init(file: file, position: position, message: cause.description + cause.hint)
    self.cause = cause
  }

  /// `FILE:LINE:COLUMN: message`, on one line.
  public var description: String {
    let text = TerminalText.message(message)
    return position.map { "\(file):\($0): \(text)" } ?? "\(file): \(text)"
  }
}
