internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonPrimitives

/// One source of an Argo CD Application.
struct ArgoSource {
  /// The settings for a folder of plain files.
  struct Directory {
    let recurses: Bool
    fileprivate let include: Glob?
    fileprivate let exclude: Glob?

    /// Whether a file counts, by its path within the folder.
    func takes(_ path: String) -> Bool {
      [".yaml", ".yml", ".json", ".jsonnet"].contains(where: path.hasSuffix)
        && include?.matches(ByteString(path)) != false && exclude?.matches(ByteString(path)) != true
    }
  }

  /// Its path in the Application, as in `spec.sources[1]`.
  let field: ByteString
  let raw: Value
  let repoURL: ByteString
  let revision: ByteString
  /// Nil for a chart of a Helm repository, and for a source that only lends its files to another.
  let path: ByteString?
  /// The name under which other sources refer to its files.
  let ref: ByteString
  /// The fields that tell Argo CD how to build it.
  let types: [ByteString]
  let kustomize: ArgoKustomize
  let directory: Directory
  let valueFiles: [(field: ByteString, name: ByteString)]
  let ignoresMissingValueFiles: Bool
  /// The fields that may change its objects, and that are not evaluated.
  let unmodelled: [ByteString]

  init(_ value: Value, at field: ByteString) {
    var source = Fields(value, at: field)
    // These name the source, or choose among its revisions.
    source.ignore("name", "tagPrefix")
    self.field = field
    raw = value
    repoURL = source.string("repoURL")
    revision = source.string("targetRevision")
    ref = source.string("ref")
    let folder = source.read("path", as: \.string)
    path = source.string("chart").isEmpty ? folder : nil

    // An empty `plugin` asks Argo CD to find one. Other settings count only if they set something.
    let hasPlugin = source.read("plugin", as: \.object) != nil
    let tools: [ByteString] = ["kustomize", "helm", "directory"]
    types = tools.filter { value[$0]?.isSet == true } + (hasPlugin ? ["plugin"] : [])

    kustomize = source.nested("kustomize", ArgoKustomize.init)
    directory = source.nested("directory") { directory in
      // Jsonnet files are never evaluated.
      directory.ignore("jsonnet")
      func pattern(_ name: ByteString) -> Glob? {
        directory.read(name) { $0.string.flatMap { $0.isEmpty ? nil : Glob($0) } }
      }
      let include = pattern("include")
      let exclude = pattern("exclude")
      return Directory(recurses: directory.flag("recurse"), include: include, exclude: exclude)
    }

    // No chart is rendered, so its other settings change nothing that is checked.
    let helm = source.read("helm", as: \.object).map(Value.object) ?? .null
    valueFiles = helm.list("valueFiles").enumerated().compactMap { index, entry in
      entry.string.map { ("\(field).helm.valueFiles[\(index)]", $0) }
    }
    ignoresMissingValueFiles = helm["ignoreMissingValueFiles"] == true
    unmodelled = source.unread
  }

  /// Returns the source with the settings of an `.argocd-source.yaml`, which cannot move it.
  func overridden(by patch: Value.Object) -> ArgoSource {
    let merged = Value.object(MergePatch.merged(patch, into: raw.object ?? .init()))
    let fixed: [[ByteString]] = [["chart"], ["path"], ["repoURL"], ["targetRevision"]]
    return ArgoSource(merged.resetting(fixed, to: raw), at: field)
  }

  /// Whether an entry of `valueFiles` names one file, and is no URL, pattern or variable.
  static func isPlainPath(_ name: ByteString) -> Bool {
    !String(name).contains(where: "$:*?[".contains)
  }

  /// The repository with its revision, in a form that its HTTPS and SSH addresses share.
  var version: ByteString {
    "\(Sync.normalized(url: repoURL)) \(revision.isEmpty ? "HEAD" : revision)"
  }
}
