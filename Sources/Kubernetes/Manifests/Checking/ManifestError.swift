public import APIMachinery
public import Documents

public struct ManifestError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The file name as given; `-` for standard input.
  public var file: String
  /// The error's position; nil if it concerns the whole file.
  public var position: Position?
  public var message: String
  /// The equivalent Kubernetes field error, if there is one.
  public var cause: FieldError?

  public init(file: String, position: Position?, message: String) {
    self.file = file
    self.position = position
    self.message = message
  }

  public init(file: String, position: Position?, cause: FieldError) {
    self.init(file: file, position: position, message: cause.description + cause.hint)
    self.cause = cause
  }

  /// The error on one line: `FILE:LINE:COLUMN: message`.
  public var description: String {
    let text = TerminalText.message(message)
    return position.map { "\(file):\($0): \(text)" } ?? "\(file): \(text)"
  }
}
