public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonObjectPrinting
public import KeelsonPrimitives
package import KeelsonStoredObjects

public struct ManifestError: Error, Hashable, Sendable, ByteStringConvertible {
  /// The file name as given; `-` for standard input.
  public var file: ByteString
  /// The error's position; nil if it concerns the whole file.
  public var position: Position?
  public var message: ByteString
  /// The equivalent Kubernetes field error, if there is one.
  public var cause: FieldError?
  /// The HTTP status code with which an API server would reject the object.
  var code = 422
  /// Why the object or file was not checked, if that is what the message says.
  package var omission: Omission?
  /// Whether `file` is the name of a cluster or a resource, which no viewer can open.
  package var namesNoFile = false
  /// The kustomization or the object of Flux or Argo CD that has rendered the object, if any.
  package var renderer: ByteString?
  /// Whether the object is left out on purpose.
  var isSkipped = false
  /// The object, if it fails because of the store's state, and not because of its manifest.
  package var blockedObject: ObjectReference?
  /// The harm that the error refuses, if any.
  var harm: Harm?
  /// The class of a plan's warning.
  var harmless: Harmless?

  public init(file: ByteString, position: Position?, message: ByteString) {
    self.file = file
    self.position = position
    self.message = message
  }

  public init(file: ByteString, position: Position?, cause: FieldError) {
    self.init(file: file, position: position, message: cause.description + cause.hint)
    self.cause = cause
  }

  /// Creates a message about a whole cluster or resource.
  package init(about subject: ByteString, message: ByteString) {
    self.init(file: subject, position: nil, message: message)
    namesNoFile = true
  }

  /// The error on one line: `FILE:LINE:COLUMN: message`.
  public var description: ByteString {
    let text = TerminalText.message(message + (renderer.map { " (rendered by \($0))" } ?? ""))
    return position.map { "\(file):\($0): \(text)" } ?? "\(file): \(text)"
  }
}

/// The JSON form, in responses and in `validate -o json`.
extension ManifestError {
  init(_ value: Value) {
    let position = value["line"]?.integerValue.map {
      Position(line: Int($0), column: Int(value.number("column")))
    }
    self.init(file: value.string("file"), position: position, message: value.string("message"))
  }

  var value: Value {
    Value.object(["file": .string(file), "message": .string(message)])
      .with("line", position.map { .integer(Int64($0.line)) })
      .with("column", position.map { .integer(Int64($0.column)) })
      .with("harm", harm.map { .string($0.rawValue) })
      .with("field", cause.map { .string($0.field) })
  }
}
