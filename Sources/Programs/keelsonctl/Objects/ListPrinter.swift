internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Prints objects as JSON or YAML as they arrive: a single object, a `List`, or a stream of documents.
struct ListPrinter {
  /// How the objects are wrapped.
  enum Form {
    /// A single object, unwrapped.
    case one
    /// An object of the kind `List`.
    case list
    /// An open-ended sequence of documents.
    case stream
  }

  private let isJSON: Bool
  private let form: Form
  private var count = 0

  init(isJSON: Bool, form: Form) {
    self.isJSON = isJSON
    self.form = form
  }

  mutating func add(_ object: Value) {
    count += 1
    switch form {
    case .one: Output.write(text(object))
    case .stream:
      if !isJSON, count > 1 { Output.write("---\n") }
      Output.write(text(object))
    case .list where isJSON:
      let head = "{\n    \"apiVersion\": \"v1\",\n    \"items\": [\n"
      Output.write(Bytes((count == 1 ? head : ",\n").utf8) + object.indentedJSON(depth: 2))
    case .list:
      // An item has the same indentation as in a top-level YAML sequence.
      Output.write((count == 1 ? "apiVersion: v1\nitems:\n" : "") + Value.array([object]).yaml)
    }
  }

  /// Closes the list.
  func finish() {
    guard case .list = form else { return }
    if count == 0 {
      Output.write(text(Self.emptyList))
    } else if isJSON {
      Output.write(
        "\n    ],\n    \"kind\": \"List\",\n    \"metadata\": {\n        \"resourceVersion\": \"\"\n"
          + "    }\n}\n")
    } else {
      Output.write("kind: List\nmetadata:\n  resourceVersion: \"\"\n")
    }
  }

  private func text(_ object: Value) -> Bytes {
    isJSON ? object.indentedJSON + [0x0a] : Bytes(object.yaml.utf8)
  }

  private static let emptyList = list(of: [])

  static func list(of objects: [Value]) -> Value {
    .object([
      "apiVersion": "v1", "kind": "List", "items": .array(objects),
      "metadata": .object(["resourceVersion": ""]),
    ])
  }
}
