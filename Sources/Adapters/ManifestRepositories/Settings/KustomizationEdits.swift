internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The changes that Flux and Argo CD make to a kustomization file before they build it.
struct KustomizationEdits {
  private(set) var content: Value

  init(of content: Value) { self.content = content.isNull ? .emptyObject : content }

  /// Replaces a field, unless the text is empty.
  mutating func set(_ field: ByteString, to text: ByteString) {
    if text.isEmpty { return }
    content = content.with(field, .string(text))
  }

  mutating func append(_ entries: [Value], to field: ByteString) {
    if entries.isEmpty { return }
    content = content.with(field, .array(content.list(field) + entries))
  }

  mutating func merge(_ entries: [Value.Object.Member], into field: ByteString) {
    for entry in entries {
      content = content.with(path: [field, entry.name], entry.value)
    }
  }

  /// Replaces the entry of a list that has a name, or appends one.
  mutating func update(_ field: ByteString, named name: Value?, _ change: (Value?) -> Value) {
    var entries = content.list(field)
    if let index = entries.firstIndex(where: { $0["name"] == name }) {
      entries[index] = change(entries[index])
    } else {
      entries.append(change(nil))
    }
    content = content.with(field, .array(entries))
  }

  /// Flux decodes the file by its types, so a number counts as a string, as in `newTag: 2`.
  mutating func convertScalarsToStrings() {
    func converted(_ value: Value) -> Value {
      switch value {
      case .null, .string: value
      case .array(let elements): .array(elements.map(converted))
      case .object(let object):
        object.members.reduce(value) { $0.with($1.name, converted($1.value)) }
      default: .string(value.jsonText)
      }
    }

    let fields: [ByteString] = [
      "namespace", "namePrefix", "nameSuffix", "commonLabels", "commonAnnotations", "images",
    ]
    for field in fields {
      content = content.with(field, content[field].map(converted))
    }
    if let labels = content["labels"]?.elements {
      let entries = labels.map { $0.with("pairs", $0["pairs"].map(converted)) }
      content = content.with("labels", .array(entries))
    }
  }
}
