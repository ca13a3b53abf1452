internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// A kustomization file, and the paths that it names.
struct Kustomization {
  /// What kustomize does with a path.
  enum Role {
    case resource, component
    /// The configuration of a plugin that adds objects.
    case generator
    /// The configuration of a plugin that changes or validates the others.
    case transformer
    /// A patch, or other YAML that holds no whole object.
    case setting
    /// A file with lines of `NAME=VALUE`, for a generator.
    case variables
    /// The input of a generator, which may be given as `KEY=PATH`.
    case keyedFile

    var isPlugin: Bool { self == .generator || self == .transformer }
  }

  /// A file or a folder that a kustomization names, by its canonical path.
  typealias Entry = (path: String, role: Role)

  /// The file that errors point to.
  var path: String
  /// The canonical folder to which its paths are relative.
  let folder: String
  var content: Value
  var syntaxError: SyntaxError?
  /// Whether it is in no file, but stands for the files that a tool takes from a folder.
  var isGenerated = false

  /// The fields with paths, also those of built-in plugins. kustomize ignores the case of names.
  private static let roles: [ByteString: Role] = [
    "resources": .resource, "bases": .resource, "components": .component,
    "generators": .generator, "transformers": .transformer, "validators": .transformer,
    "crds": .setting, "configurations": .setting, "patchesstrategicmerge": .setting,
    "path": .setting, "paths": .setting, "targetfilepath": .setting,
    "env": .variables, "envs": .variables, "files": .keyedFile,
  ]
  /// The fields that hold maps with such fields.
  private static let containers: Set<ByteString> = [
    "patches", "patchesjson6902", "replacements", "openapi", "configmapgenerator",
    "secretgenerator",
  ]

  static let generators: [(field: ByteString, kind: ByteString)] = [
    ("configMapGenerator", "ConfigMap"), ("secretGenerator", "Secret"),
  ]

  var isComponent: Bool { content["kind"] == "Component" }

  /// The kinds and names of the objects that it generates, without their data.
  var generatedObjects: [Value] {
    Self.generators.flatMap { field, kind in
      content.list(field).map { entry in
        let metadata = Value.emptyObject.with("name", entry["name"])
        return .object(["apiVersion": "v1", "kind": .string(kind), "metadata": metadata])
      }
    }
  }

  func missingResources(in tree: any FileTree) -> [String] {
    let entries = content.list("resources") + content.list("bases") + content.list("components")
    return entries.compactMap(\.string).map { String($0) }
      .filter { resolve($0, in: tree) == nil && !Self.isRemote($0) }
  }

  /// Whether kustomize would fetch an entry that is not on the disk.
  static func isRemote(_ entry: String) -> Bool {
    if ["github.com/", "github.com:", "git::"].contains(where: entry.hasPrefix) { return true }
    guard let colon = entry.firstIndex(of: ":") else { return false }
    return entry[colon...].hasPrefix("://") || entry[..<colon].contains("@")
  }

  /// Returns the canonical path of an entry; nil if it is not on the disk.
  func resolve(_ entry: String, in tree: any FileTree) -> String? {
    tree.canonical(entry.hasPrefix("/") ? entry : "\(folder)/\(entry)")
  }

  /// Returns the position of the first entry that meets a condition, in the file at `path`.
  func position(in tree: any FileTree, where matches: (String) -> Bool) -> Position {
    var pending = tree.documents(in: path)[...]
    while let node = pending.popFirst() {
      // The input of a generator may be given as `KEY=PATH`.
      if let entry = node.string?.split(separator: "=").last, matches(String(entry)) {
        return node.position
      }
      pending += node.elements ?? node.members?.map(\.node) ?? []
    }
    return .start
  }

  /// Returns the files and folders that it names, also through the files of its plugins.
  func references(in tree: any FileTree) -> [Entry] {
    func references(in value: Value) -> [Entry] {
      var found: [Entry] = []
      _ = Self.replacingPaths(in: value) { entry, role in
        if let path = resolve(entry, in: tree) { found.append((path, role)) }
        return entry
      }
      return found
    }
    let own = references(in: content)
    let plugins = own.filter(\.role.isPlugin).flatMap { tree.documents(in: $0.path) }
    return own + plugins.flatMap { references(in: $0.value) }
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

extension Kustomization {
  /// Returns nil if the folder has no file with one of kustomize's names.
  init?(in folder: String, of tree: any FileTree) {
    let paths = ManifestSearch.kustomizations.map { "\(folder)/\($0)" }.filter(tree.isFile)
    guard let path = paths.first else { return nil }
    self.init(path: path, folder: folder, content: .emptyObject)

    // kustomize would refuse the folder, but it sees only the copy of one file.
    guard paths.count == 1 else {
      syntaxError = SyntaxError(.start, "the folder has more than one kustomization file")
      return
    }
    let bytes: Bytes
    do { bytes = try tree.contents(of: path) } catch {
      syntaxError = SyntaxError(.start, error.message)
      return
    }
    // Like kustomize, this takes the last of two fields with one name.
    var duplicates: [ByteString] = []
    do {
      content = try OrderedValue(yaml: bytes, limits: .init(), duplicates: &duplicates).value
    } catch { syntaxError = error }
  }

  /// Creates one that lists resources.
  /// - Parameter path: the file that errors point to.
  init(listing entries: [String], in folder: String, for path: String) {
    let resources = entries.map { Value.string(ByteString($0)) }
    self.init(path: path, folder: folder, content: .object(["resources": .array(resources)]))
    isGenerated = true
  }
}
