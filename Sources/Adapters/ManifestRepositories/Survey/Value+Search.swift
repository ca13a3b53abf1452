internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

extension Value {
  /// Whether it is a LimitRange, an admission policy or a binding of one.
  var setsRules: Bool { self["kind"] == "LimitRange" || string("kind").contains("AdmissionPolicy") }

  /// The level that a Namespace enforces.
  var podSecurityLevel: ByteString? {
    guard self["kind"] == "Namespace" else { return nil }
    return self[path: "metadata", "labels", "pod-security.kubernetes.io/enforce"]?.string
  }

  /// Calls `body` for each value in a document, with the name of its field. The patches of
  /// kustomize are documents within strings, and are searched too.
  func forEachPart(_ body: (_ field: ByteString, Value) -> Void) {
    var pending: [(field: ByteString, value: Value, depth: Int)] = [("", self, 0)]
    while let (field, value, depth) = pending.popLast() {
      body(field, value)
      pending += (value.elements ?? []).map { (field, $0, depth) }
      pending += (value.object?.members ?? []).map { ($0.name, $0.value, depth) }

      guard field == "patch" || field == "patchesStrategicMerge", let text = value.string,
        depth < 4
      else { continue }
      let patches = LoadedFile(name: "", bytes: Bytes(text.utf8)).objects
      pending += patches.map { ("", $0.value, depth + 1) }
    }
  }

  /// Whether the document has a field at any depth, or a JSON patch in it has a path with that field.
  func sets(field name: ByteString) -> Bool {
    var isFound = false
    forEachPart { field, value in
      let steps = field == "path" ? value.string?.split(separator: "/") ?? [] : []
      isFound = isFound || field == name || steps.contains { ByteString($0) == name }
    }
    return isFound
  }
}
