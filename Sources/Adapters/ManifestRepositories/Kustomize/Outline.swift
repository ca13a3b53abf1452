internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Predicts the kinds and names of a kustomization's objects, without running kustomize.
///
/// A run of kustomize takes tenths of a second, and a commit hook names a few files. Of most other
/// builds it only needs to know which objects exist. An outline ignores patches, and is never validated.
struct Outline {
  private(set) var objects: [RenderedObject] = []
  private let index: FileIndex
  private var visitCount = 0

  private static let generators: [(field: ByteString, kind: Value)] = [
    ("configMapGenerator", "ConfigMap"), ("secretGenerator", "Secret"),
  ]

  init(of root: Kustomization, in index: FileIndex) {
    self.index = index
    objects = building(root, over: [], within: [root.folder])
  }

  /// Drops the large parts of an object, which neither name it nor refer to another.
  static func reduced(_ object: Value) -> Value {
    let spec = object["spec"]?.with("values", nil).with("versions", nil)
    return object.with("data", nil).with("stringData", nil).with("binaryData", nil).with(
      "spec", spec)
  }

  /// - Parameter earlier: for a component, the objects that it changes.
  /// - Parameter folders: those that are being built, to end a cycle.
  private mutating func building(
    _ source: Kustomization, over earlier: [RenderedObject], within folders: [String]
  ) -> [RenderedObject] {
    visitCount += 1
    guard visitCount <= RepositoryLimits.outlinedFolders,
      folders.count <= RepositoryLimits.repositoryDepth
    else { return earlier }
    var objects = earlier + Self.generated(by: source)

    let references = index.references(of: source).filter { !folders.contains($0.path) }
    for (path, _) in references.filter({ $0.role == .resource }) {
      if let inner = index.kustomization(in: path) {
        objects += building(inner, over: [], within: folders + [path])
      } else {
        objects += index.reducedObjects(in: path).map { RenderedObject($0, from: path) }
      }
    }
    for (path, _) in references.filter({ $0.role == .component }) {
      guard let inner = index.kustomization(in: path) else { continue }
      objects = building(inner, over: objects, within: folders + [path])
    }

    for position in objects.indices {
      objects[position].value = Self.renamed(objects[position].value, by: source.content)
    }
    return objects
  }

  static func generated(by source: Kustomization) -> [RenderedObject] {
    generators.flatMap { field, kind in
      source.content.list(field).map { entry in
        let metadata = Value.emptyObject.with("name", entry["name"]).with(
          "namespace", entry["namespace"])
        let object = Value.object(["apiVersion": "v1", "kind": kind, "metadata": metadata])
        return RenderedObject(object, from: source.path)
      }
    }
  }

  private static func renamed(_ object: Value, by settings: Value) -> Value {
    let namespace = settings["namespace"]
    if object["kind"] == "Namespace" {
      return Value.isMissing(namespace)
        ? object : object.with(path: ["metadata", "name"], namespace)
    }
    return object.withMetadata { metadata in
      let name = metadata["name"]?.string ?? ""
      metadata["name"] = .string(
        settings.string("namePrefix") + name + settings.string("nameSuffix"))
      if !Value.isMissing(namespace) { metadata["namespace"] = namespace }
    }
  }
}
