internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The `kustomize` settings of a source of Argo CD.
///
/// Source: https://argo-cd.readthedocs.io/en/stable/user-guide/kustomize.
struct ArgoKustomize {
  private typealias Entries = [Value.Object.Member]

  let namespace: ByteString
  private let namePrefix: ByteString
  private let nameSuffix: ByteString
  private let images: [Value]
  private let replicas: [Value]
  private let patches: [Value]
  private let components: [ByteString]
  private let ignoresMissingComponents: Bool
  private let labels: Entries
  private let forcesLabels: Bool
  private let labelsSkipSelectors: Bool
  private let labelsReachTemplates: Bool
  private let annotations: Entries
  private let forcesAnnotations: Bool
  private let expandsAnnotations: Bool

  init(_ fields: inout Fields) {
    // Only Helm gets these.
    fields.ignore("kubeVersion", "apiVersions")
    namespace = fields.string("namespace")
    namePrefix = fields.string("namePrefix")
    nameSuffix = fields.string("nameSuffix")
    images = fields.list("images")
    replicas = fields.list("replicas")
    patches = fields.list("patches")
    components = fields.strings("components")
    ignoresMissingComponents = fields.flag("ignoreMissingComponents")
    labels = fields.map("commonLabels")
    forcesLabels = fields.flag("forceCommonLabels")
    labelsSkipSelectors = fields.flag("labelWithoutSelector")
    labelsReachTemplates = fields.flag("labelIncludeTemplates")
    annotations = fields.map("commonAnnotations")
    forcesAnnotations = fields.flag("forceCommonAnnotations")
    expandsAnnotations = fields.flag("commonAnnotationsEnvsubst")
  }

  /// Returns an entry that the kustomization has already, so that Argo CD fails to add it.
  func conflict(with content: Value) -> (field: ByteString, name: ByteString, flag: ByteString)? {
    func first(of entries: Entries, in field: ByteString) -> ByteString? {
      entries.map(\.name).first { content[path: field, $0] != nil }
    }
    if !forcesLabels, !labelsSkipSelectors, let name = first(of: labels, in: "commonLabels") {
      return ("commonLabels", name, "forceCommonLabels")
    }
    if !forcesAnnotations, let name = first(of: annotations, in: "commonAnnotations") {
      return ("commonAnnotations", name, "forceCommonAnnotations")
    }
    return nil
  }

  /// Returns a kustomization as Argo CD rewrites it before the build.
  /// - Parameter isComponent: whether an entry names a folder with a kustomization.
  func edited(_ content: Value, _ environment: BuildEnvironment, isComponent: (ByteString) -> Bool)
    -> Value
  {
    var edits = KustomizationEdits(of: content)
    edits.set("namespace", to: namespace)
    edits.set("namePrefix", to: namePrefix)
    edits.set("nameSuffix", to: nameSuffix)
    edits.append(patches, to: "patches")
    let listed = content.list("components")
    let added = components.filter { !ignoresMissingComponents || isComponent($0) }.map(Value.string)
    edits.append(added.filter { !listed.contains($0) }, to: "components")

    for image in images.map({ Self.image(environment.expanded($0)) }) {
      edits.update("images", named: image["name"]) { _ in image }
    }
    for entry in replicas.map(Self.replicas) {
      edits.update("replicas", named: entry["name"]) { _ in entry }
    }

    func expanded(_ entries: Entries) -> Entries {
      entries.map { .init($0.name, environment.expanded($0.value)) }
    }
    edits.merge(expandsAnnotations ? expanded(annotations) : annotations, into: "commonAnnotations")
    if !labelsSkipSelectors {
      edits.merge(expanded(labels), into: "commonLabels")
    } else if !labels.isEmpty {
      let pairs = Value.object(.init(inOrder: expanded(labels)))
      let entry = Value.object(["pairs": pairs, "includeTemplates": .bool(labelsReachTemplates)])
      edits.append([entry], to: "labels")
    }
    return edits.content
  }

  /// Argo CD also accepts a count as a string, but kustomize does not.
  private static func replicas(_ entry: Value) -> Value {
    guard let count = Int64(entry.string("count")) else { return entry }
    return entry.with("count", .integer(count))
  }

  /// Converts Argo CD's `[OLD=]NAME[:TAG][@DIGEST]` to an entry of a kustomization.
  private static func image(_ entry: Value) -> Value {
    guard let text = entry.string else { return entry }
    let sides = text.split { $0 == "=" }
    let pinned = sides.last?.split { $0 == "@" } ?? []
    guard var name = pinned.first else { return entry }
    var result = Value.emptyObject.with(
      "digest", pinned.dropFirst().first.map { .string(ByteString($0)) })
    if let colon = name.lastIndex(of: ":"), !name[colon...].contains(where: { $0 == "/" }) {
      result = result.with("newTag", .string(ByteString(name[colon...].dropFirst())))
      name = name[..<colon]
    }
    return result.with("name", .string(ByteString(sides.count > 1 ? sides[0] : name)))
      .with("newName", .string(ByteString(name)))
  }
}
