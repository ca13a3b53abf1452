internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// What the `replacements` and `vars` in a kustomization or in its other settings copy between objects.
struct FieldCopies {
  /// The kinds of the objects that are read. An empty one stands for any.
  private var sourceKinds: Set<ByteString> = []
  /// The fields that are written, as in `spec.path`.
  private var targetFields: [ByteString] = []

  init(in file: String) {
    let text = ByteString(decoding: PathFile(path: file).contents ?? [])
    guard text.contains("targets") || text.contains("objref") else { return }

    var pending = PathFile(path: file).objects.map(\.value)
    while let value = pending.popLast() {
      if let source = value["targets"] == nil ? value["objref"] : value["source"] {
        sourceKinds.insert(source.string("kind"))
      }
      targetFields += value.list("targets").flatMap { $0.list("fieldPaths") }.compactMap(\.string)
      pending += value.elements ?? value.object?.members.map(\.value) ?? []
    }
  }

  var isEmpty: Bool { sourceKinds.isEmpty }

  func reads(kind: ByteString) -> Bool { sourceKinds.contains(kind) || sourceKinds.contains("") }

  func writes(below field: ByteString) -> Bool {
    targetFields.contains { ($0 + ".").hasPrefix(field + ".") || field.hasPrefix($0 + ".") }
  }
}
