internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Lets a kustomization be built although the objects of a remote base or a chart are missing.
///
/// kustomize fails on an entry that names a missing object. An entry that only writes to such an
/// object changes no other, so it is dropped. One that reads from it is dropped too, and the objects
/// that it would have written to get no verdict.
struct PartialBuild {
  private let index: FileIndex
  /// The files that name what is missing.
  private let incomplete: Set<String>
  /// The kinds and names of the objects that the build has, as they are written.
  private var present: [(kind: ByteString, name: ByteString)] = []
  private var renames = false
  /// The kinds that a dropped replacement writes to. An empty one stands for any.
  private var writtenKinds: Set<ByteString> = []
  /// The references to dropped variables, as in `$(NAME)`.
  private var variables: [ByteString] = []

  init(of build: Build, in index: FileIndex) {
    self.index = index
    incomplete = Set((build.plan?.leftOut ?? []).map(\.file))
    let sources = [build.root] + build.parts.settings.compactMap(index.kustomization(at:))
    let written = build.parts.resources.flatMap(index.tree.documents).map(\.value)
    present = written.map { ($0.string("kind"), $0.string("metadata", "name")) }

    for content in sources.map(\.content) {
      renames = renames || content["namePrefix"] != nil || content["nameSuffix"] != nil
      for (field, kind) in Kustomization.generators {
        present += content.list(field).filter { !Self.changesOther($0) }.map {
          (kind, $0.string("name"))
        }
      }
    }
    for source in sources where isAffected(source) {
      let dropped = replacements(of: source).filter { !has($0["source"]) }.flatMap {
        $0.list("targets")
      }
      writtenKinds.formUnion(dropped.map { $0.string("select", "kind") })
      variables += source.content.list("vars").filter { !has($0["objref"]) }.map {
        "$(\($0.string("name")))"
      }
    }
  }

  /// Whether a dropped entry would have changed an object.
  func lacksChanges(to object: Value) -> Bool {
    !writtenKinds.isDisjoint(with: ["", object.string("kind")])
      || variables.contains { object.jsonText.contains($0) }
  }

  /// Returns the contents of a kustomization without its entries for missing objects.
  func content(of source: Kustomization) -> Value {
    guard isAffected(source) else { return source.content }
    var content = withOptionalPatches(source)
    func set(_ field: ByteString, to entries: [Value]) {
      content = content.with(field, entries.isEmpty ? nil : .array(entries))
    }

    set("replicas", to: content.list("replicas").filter(has))
    set("vars", to: content.list("vars").filter { has($0["objref"]) })
    set("replacements", to: replacements(of: source).filter { has($0["source"]) })
    for (field, kind) in Kustomization.generators {
      set(
        field,
        to: content.list(field).filter {
          !Self.changesOther($0) || has($0.with("kind", .string(kind)))
        })
    }
    // kustomize refuses a file that has nothing.
    return content.with("resources", .array(content.list("resources")))
  }

  /// A component changes the objects of the kustomization that includes it.
  private func isAffected(_ source: Kustomization) -> Bool {
    source.isComponent || !incomplete.isDisjoint(with: index.parts(of: source).all + [source.path])
  }

  private static func changesOther(_ generator: Value) -> Bool {
    ["merge", "replace"].contains(generator.string("behavior"))
  }

  /// Whether the build has an object of a kind and a name. Either may be left open.
  private func has(_ selector: Value?) -> Bool {
    let kind = selector?.string("kind") ?? ""
    let name = selector?.string("name") ?? ""
    return present.contains {
      (kind.isEmpty || kind == $0.kind)
        && (name.isEmpty || name == $0.name || renames && name.contains($0.name))
    }
  }

  /// Returns the documents of an entry that is a path or a text; nil if they cannot be read.
  private func documents(of entry: ByteString, in source: Kustomization) -> [Value]? {
    let path = source.resolve(String(entry), in: index.tree)
    guard path.map({ index.checkout.allows($0, from: source.folder, in: index.tree) }) != false
    else { return nil }
    let file = path.map(index.tree.file(at:)) ?? LoadedFile(name: "", bytes: Bytes(entry.utf8))
    var documents: [Value] = []
    return file.forEachObject { documents.append($0.value) } == nil ? documents : nil
  }

  private func replacements(of source: Kustomization) -> [Value] {
    source.content.list("replacements").flatMap { entry -> [Value] in
      guard let path = entry["path"]?.string, let documents = documents(of: path, in: source) else {
        return [entry]
      }
      return documents.flatMap { $0.elements ?? [$0] }
    }
  }

  /// With a `target`, kustomize applies a strategic merge patch to the same object as without one,
  /// but skips it if that is missing.
  private func withOptionalPatches(_ source: Kustomization) -> Value {
    /// Returns nil if the entry is no such patch.
    func targeted(_ entry: ByteString) -> [Value]? {
      guard let patches = documents(of: entry, in: source),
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

    let content = source.content
    let old = content.list("patchesStrategicMerge").map {
      (entry: $0, patches: $0.string.flatMap(targeted))
    }
    let new = content.list("patches").flatMap { entry in
      let isPlain = entry["target"] == nil && entry["options"] == nil
      return (isPlain ? targeted(entry.string("path", or: entry.string("patch"))) : nil) ?? [entry]
    }
    let rest = old.filter { $0.patches == nil }.map(\.entry)
    return content.with("patches", .array(old.flatMap { $0.patches ?? [] } + new))
      .with("patchesStrategicMerge", rest.isEmpty ? nil : .array(rest))
  }
}
