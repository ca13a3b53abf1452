internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// A kustomization file, and the paths that it names.
struct Kustomization {
  /// What kustomize does with a path.
  enum Role {
    case resource, component
    /// The configuration of a generator, a transformer or a validator.
    case plugin
    /// A patch, or another file that holds no whole object.
    case setting
    /// The input of a generator, which may be given as `KEY=PATH`.
    case keyedFile
  }

  /// The file that errors point to.
  var path: String
  /// The canonical folder to which its paths are relative.
  let folder: String
  var content: Value
  var syntaxError: SyntaxError?
  /// For a folder without a kustomization: the files that the tool reads, but that are no manifests.
  var otherFiles: [String] = []

  /// The fields with paths, also those of built-in plugins. kustomize ignores the case of names.
  private static let roles: [ByteString: Role] = [
    "resources": .resource, "bases": .resource, "components": .component,
    "generators": .plugin, "transformers": .plugin, "validators": .plugin,
    "crds": .setting, "configurations": .setting, "patchesstrategicmerge": .setting,
    "path": .setting, "paths": .setting, "targetfilepath": .setting,
    "env": .setting, "envs": .setting, "files": .keyedFile,
  ]
  /// The fields that hold maps with such fields.
  private static let containers: Set<ByteString> = [
    "patches", "patchesjson6902", "replacements", "openapi", "configmapgenerator",
    "secretgenerator",
  ]

  var isComponent: Bool { content["kind"] == "Component" }

  /// Whether it takes objects from a remote base or a chart.
  var hasExternalParts: Bool {
    resourceEntries.contains(where: Self.isRemote) || !content.list("helmCharts").isEmpty
  }

  var missingResources: [String] {
    resourceEntries.filter { resolve($0) == nil && !Self.isRemote($0) }
  }

  private var resourceEntries: [String] {
    let entries = content.list("resources") + content.list("bases") + content.list("components")
    return entries.compactMap(\.string).map { String($0) }
  }

  /// Returns nil if the folder has no kustomization.
  static func read(in folder: String) -> Kustomization? {
    let paths = ManifestSearch.kustomizations.map { "\(folder)/\($0)" }.filter(Paths.isFile)
    guard let path = paths.first else { return nil }
    var result = Kustomization(path: path, folder: folder, content: .emptyObject)
    do throws(SyntaxError) {
      guard let bytes = PathFile(path: path).contents else {
        throw SyntaxError(.start, SourceError.lastError.message)
      }
      // Like kustomize, this takes the last of two fields with one name.
      var duplicates: [ByteString] = []
      result.content = try OrderedValue(yaml: bytes, limits: .init(), duplicates: &duplicates).value
    } catch { result.syntaxError = error }
    // kustomize would refuse the folder, but it sees only the copy of one file.
    if paths.count > 1 {
      result.syntaxError = SyntaxError(.start, "the folder has more than one kustomization file")
    }
    // Flux has a kind of the same name.
    return result.content.string("apiVersion").contains(".fluxcd.io/") ? nil : result
  }

  /// Whether kustomize would fetch an entry that is not on the disk.
  static func isRemote(_ entry: String) -> Bool {
    if ["github.com/", "github.com:", "git::"].contains(where: entry.hasPrefix) { return true }
    guard let colon = entry.firstIndex(of: ":") else { return false }
    return entry[colon...].hasPrefix("://") || entry[..<colon].contains("@")
  }

  /// Returns the canonical path of an entry; nil if it is not on the disk.
  func resolve(_ entry: String) -> String? {
    Paths.canonical(entry.hasPrefix("/") ? entry : "\(folder)/\(entry)")
  }

  /// Returns the position of the first entry that meets a condition, in the file at `path`.
  func position(where matches: (String) -> Bool) -> Position {
    var pending = PathFile(path: path).objects[...]
    while let node = pending.popFirst() {
      // The input of a generator may be given as `KEY=PATH`.
      if let entry = node.string?.split(separator: "=").last, matches(String(entry)) {
        return node.position
      }
      pending += node.elements ?? node.members?.map(\.node) ?? []
    }
    return .start
  }

  /// The files and folders on the disk that it names, also through the files of its plugins.
  var references: [(path: String, role: Role)] {
    let own = references(in: content)
    let plugins = own.filter { $0.role == .plugin && Paths.isFile($0.path) }
      .flatMap { PathFile(path: $0.path).objects }
    return own + plugins.flatMap { references(in: $0.value) }
  }

  private func references(in value: Value) -> [(path: String, role: Role)] {
    var found: [(path: String, role: Role)] = []
    _ = Self.replacingPaths(in: value) { entry, role in
      if let path = resolve(entry) { found.append((path, role)) }
      return entry
    }
    return found
  }

  /// Replaces each path in a kustomization, or in a plugin's configuration. Nil removes the entry.
  static func replacingPaths(
    in value: Value, as role: Role? = nil, _ replace: (String, Role) -> String?
  ) -> Value? {
    switch value {
    case .string(let text):
      guard let role, !text.isEmpty else { return value }
      guard role == .keyedFile else {
        return replace(String(text), role).map { .string(ByteString($0)) }
      }
      let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      let path = String(parts[parts.count - 1])
      let key = parts.count == 2 ? String(parts[0]) : Paths.name(of: path)
      return replace(path, role).map { .string(ByteString("\(key)=\($0)")) }

    case .array(let elements):
      return .array(elements.compactMap { replacingPaths(in: $0, as: role, replace) })

    case .object(var object):
      for member in object.members {
        // Go also takes the long s for an s.
        let name = member.name.uppercased().lowercased()
        guard roles[name] != nil || containers.contains(name) else { continue }
        // Old kustomizations list their patches by path.
        let isPathList = name == "patches" && member.value.elements != nil
        object[member.name] = replacingPaths(
          in: member.value, as: isPathList ? .setting : roles[name], replace)
      }
      return .object(object)

    default: return value
    }
  }
}
