internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

extension Kustomization {
  /// Returns it with a `target` for each strategic merge patch. kustomize then applies a patch to
  /// the same object as before, but skips one whose object is missing.
  func withOptionalPatches(in index: FileIndex) -> Kustomization {
    /// Returns nil if the entry is no such patch.
    func targeted(_ entry: ByteString) -> [Value]? {
      let path = resolve(String(entry), in: index.tree)
      let isAllowed = path.map { index.checkout.allows($0, from: folder, in: index.tree) } ?? true
      let file = path.map(index.tree.file(at:)) ?? LoadedFile(name: "", bytes: Bytes(entry.utf8))
      var patches: [Value] = []
      guard isAllowed, file.forEachObject({ patches.append($0.value) }) == nil,
        patches.allSatisfy({ $0["kind"] != nil && $0[path: "metadata", "name"] != nil })
      else { return nil }

      return patches.map { patch in
        // The name in a target is a regular expression.
        let name = patch.string("metadata", "name").replacing(".", with: "\\.")
        let target = Value.object(["kind": .string(patch.string("kind")), "name": .string(name)])
          .with("namespace", patch[path: "metadata", "namespace"])
        return .object(["patch": .string(patch.yaml), "target": target])
      }
    }

    let old = content.list("patchesStrategicMerge").map { entry in
      (entry: entry, patches: entry.string.flatMap(targeted))
    }
    let new = content.list("patches").flatMap { entry in
      let isPlain = entry["target"] == nil && entry["options"] == nil
      return (isPlain ? targeted(entry.string("path", or: entry.string("patch"))) : nil) ?? [entry]
    }

    var result = self
    let rest = old.filter { $0.patches == nil }.map(\.entry)
    result.content = content.with("patches", .array(old.flatMap { $0.patches ?? [] } + new))
      .with("patchesStrategicMerge", rest.isEmpty ? nil : .array(rest))
    return result
  }
}
