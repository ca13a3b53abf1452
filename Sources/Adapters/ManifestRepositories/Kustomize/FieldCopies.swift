internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// What the `replacements` and `vars` in a kustomization or in its other settings copy between objects.
struct FieldCopies {
  /// The kinds of the objects that are read. An empty one stands for any.
  private var sourceKinds: Set<ByteString> = []

  init(in file: any ManifestFile) {
    var pending: [Value] = []
    file.forEachObject(mentioning: ["targets", "objref"]) { pending.append($0.value) }
    while let value = pending.popLast() {
      if let source = value["targets"] == nil ? value["objref"] : value["source"] {
        sourceKinds.insert(source.string("kind"))
      }
      pending += value.elements ?? value.object?.members.map(\.value) ?? []
    }
  }

  var isEmpty: Bool { sourceKinds.isEmpty }

  func reads(kind: ByteString) -> Bool { sourceKinds.contains(kind) || sourceKinds.contains("") }
}
