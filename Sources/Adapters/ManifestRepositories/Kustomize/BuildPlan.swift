internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The input for kustomize: a copy of a kustomization and of all that it names.
///
/// In the copy, each kustomization has its files in its own folder. So they can come from anywhere
/// in the repository, as with Flux, while kustomize itself refuses any path that was not copied.
/// The root asks for origin annotations, which `objects` removes again.
struct BuildPlan {
  /// A mistake in the repository. `file` is a canonical path.
  struct Problem: Error {
    var file: String
    var position = Position.start
    var message: String
  }

  /// A part that was left out of the copy.
  struct LeftOut {
    /// The file that names it, or the part itself if that is a file.
    let file: String
    let omission: Omission
    /// Whether it may change the other objects. Otherwise it only has objects of its own.
    let changesOthers: Bool
  }

  /// What happens to remote bases.
  struct Remotes {
    var areFetched = false
    /// Patterns for those that are left out on purpose.
    var excluded: [String] = []
  }

  /// How much a kustomization includes, if each file counts as often as it is included.
  private struct Size {
    var files = 0
    var bytes = 0
  }

  private(set) var input = BuildInput()
  private(set) var originals = CopyNames()
  /// Why it must not be built.
  private(set) var problems: [Problem] = []
  private(set) var leftOut: [LeftOut] = []
  /// Whether some of its objects are in no file of the repository, or come from a plugin.
  private(set) var hasHiddenObjects = false

  private let root: Kustomization
  private let index: FileIndex
  private let remotes: Remotes
  private let builds: Builds
  private let partial: PartialBuild?
  private var copiedFolders: [String: (name: String, size: Size)] = [:]
  /// The folders that are being copied, outermost first.
  private var including: [String]
  private var size = Size()

  /// - Parameter builds: builds the folders that hold the configurations of plugins.
  /// - Parameter partial: drops the entries for objects that were left out.
  init(
    of root: Kustomization, in index: FileIndex, _ remotes: Remotes, _ builds: Builds,
    within folders: [String] = [], as partial: PartialBuild? = nil
  ) {
    self.root = root
    self.index = index
    self.remotes = remotes
    self.builds = builds
    self.partial = partial
    including = folders

    var traced = root
    // kustomize refuses a file that has nothing, and must not be kept from that.
    if root.content.object?.members.contains(where: { !["apiVersion", "kind"].contains($0.name) })
      == true
    {
      let metadata = root.content.list("buildMetadata") + ["originAnnotations"]
      traced.content = root.content.with("buildMetadata", .array(metadata))
    }
    input.root = copy(traced)

    if size.files > RepositoryLimits.builtFiles || size.bytes > RepositoryLimits.builtBytes {
      let message = """
        it includes more than \(RepositoryLimits.builtFiles) files or \
        \(RepositoryLimits.builtBytes >> 20) MiB, if each counts as often as it is included
        """
      problems.append(Problem(file: root.path, message: message))
    }
  }

  /// Returns the output of kustomize, each object with the file that it comes from.
  func objects(from output: [Value]) -> [RenderedObject] {
    let keepsOrigins = root.content.list("buildMetadata").contains("originAnnotations")
    let path: [ByteString] = ["metadata", "annotations", "config.kubernetes.io/origin"]
    return output.map { traced in
      let origin = String(traced.value(at: path)?.string ?? "")
      let restored = keepsOrigins ? originals.restored(in: origin, relativeTo: root.folder) : nil
      var value = traced.with(path: path[...], restored.map { .string(ByteString($0)) })
      if value[path: "metadata", "annotations"] == .emptyObject {
        value = value.with(path: path.dropLast(), nil)
      }
      return RenderedObject(value, from: originals.last(in: origin) ?? root.path)
    }
  }

  /// Returns a message of kustomize as a problem of the file that has the mistake.
  func problem(from message: String) -> Problem {
    KustomizeError(message, of: root, originals, index).problem
  }

  // MARK: Copying

  /// Returns the name of the new folder.
  private mutating func copy(_ source: Kustomization) -> String {
    let folder = originals.add(source.path)
    let tree = index.tree
    guard let real = tree.canonical(source.path),
      index.checkout.allows(real, from: source.folder, in: tree)
    else {
      problems.append(Problem(file: source.path, message: "the link leads out of the repository"))
      return folder
    }
    if let error = source.syntaxError {
      problems.append(Problem(error, in: source.path))
      return folder
    }
    including.append(source.folder)
    defer { including.removeLast() }

    var content = partial?.content(of: source) ?? source.content
    for field: ByteString in ["helmCharts", "helmChartInflationGenerator"]
    where !content.list(field).isEmpty {
      leaveOut(.generator, "\(field)", of: source, as: .generator)
      content = content.with(field, nil).with("resources", .array(content.list("resources")))
    }
    write(
      copyingPaths(in: content, of: source, to: folder).json, to: folder + "/kustomization.yaml")
    return folder
  }

  private mutating func copyingPaths(in value: Value, of source: Kustomization, to folder: String)
    -> Value
  {
    for patch in (value.list("patches") + value.list("patchesJson6902") + [value]).compactMap({
      $0["patch"]?.string
    }) {
      checkLimits(ofInline: patch, in: source)
    }
    let copied = Kustomization.replacingPaths(in: value) { entry, role in
      do throws(Problem) { return try copy(entry, role, of: source, to: folder) } catch {
        problems.append(error)
        return nil
      }
    }
    // A patch whose file was left out would be an error of its own.
    guard let patches = copied?["patches"]?.elements else { return copied ?? value }
    let lost = zip(value.list("patches"), patches).filter { $0["path"] != nil && $1["path"] == nil }
    return (copied ?? value).with("patches", .array(patches.filter { !lost.map(\.1).contains($0) }))
  }

  /// Returns the entry for the copy, or nil to leave it out.
  private mutating func copy(
    _ entry: String, _ role: Kustomization.Role, of source: Kustomization, to folder: String
  ) throws(Problem) -> String? {
    let tree = index.tree
    func problem(_ text: String) -> Problem {
      let position = source.position(in: tree) { $0 == entry }
      return Problem(file: source.path, position: position, message: "\(entry) \(text)")
    }

    guard let path = source.resolve(entry, in: tree) else {
      let start = entry.prefix { !$0.isWhitespace }.lowercased()
      let isInline = start.count < entry.count && !start.contains("://") || entry.hasPrefix("{")
      if isInline, role == .setting {
        checkLimits(ofInline: ByteString(entry), in: source)
        return entry
      }
      if isInline, role.isPlugin {
        let plugins = try Self.documents(in: Bytes(entry.utf8), of: source.path)
        return try copy(plugins, role, from: source.path, of: source, to: folder)
      }
      guard Kustomization.isRemote(start) else { throw problem("does not exist") }
      return remote(entry, role, of: source)
    }
    guard index.checkout.allows(path, from: source.folder, in: tree) else {
      throw problem("is outside the repository")
    }
    if tree.isFile(path) { return try copy(file: path, role, of: source, to: folder) }

    guard let inner = index.kustomization(in: path) else { throw problem("has no kustomization") }
    if including.contains(path) { throw problem("includes this kustomization, which is a cycle") }
    guard including.count < RepositoryLimits.repositoryDepth else {
      throw problem("is nested deeper than \(RepositoryLimits.repositoryDepth) levels")
    }
    if role.isPlugin {
      return try copy(plugins(in: inner), role, from: inner.path, of: source, to: folder)
    }
    return "../" + copy(included: inner)
  }

  private mutating func copy(included inner: Kustomization) -> String {
    if let known = copiedFolders[inner.folder] {
      // The sums stop growing at the limits, because a chain of folders can double them in each step.
      size.files = min(size.files + known.size.files, RepositoryLimits.builtFiles + 1)
      size.bytes = min(size.bytes + known.size.bytes, RepositoryLimits.builtBytes + 1)
      return known.name
    }
    let before = size
    let name = copy(inner)
    let own = Size(files: size.files - before.files, bytes: size.bytes - before.bytes)
    copiedFolders[inner.folder] = (name, own)
    return name
  }

  private mutating func copy(
    file path: String, _ role: Kustomization.Role, of source: Kustomization, to folder: String
  ) throws(Problem) -> String? {
    let bytes: Bytes
    do { bytes = try index.contents(of: path) } catch {
      throw Problem(file: path, message: String(error.message))
    }

    if role != .keyedFile, FileRoles.isEncrypted(bytes) {
      let name = ByteString(Paths.relative(path, to: index.checkout.root))
      leftOut.append(
        LeftOut(
          file: path, omission: Omission(.encryptedFile, name), changesOthers: role != .resource))
      return nil
    }
    if role.isPlugin {
      return try copy(Self.documents(in: bytes, of: path), role, from: path, of: source, to: folder)
    }
    // kustomize expands aliases without a limit, so it gets only YAML that is within ours.
    if role != .keyedFile, role != .variables, let error = index.summary(of: path).syntaxError {
      throw Problem(error, in: path)
    }
    let name = originals.add(path)
    write(bytes, to: "\(folder)/\(name)")
    return name
  }

  private mutating func checkLimits(ofInline patch: ByteString, in source: Kustomization) {
    guard let error = LoadedFile(name: "", bytes: Bytes(patch.utf8)).forEachObject({ _ in }) else {
      return
    }
    let position = source.position(in: index.tree) { String(patch).hasSuffix($0) }
    let message = "in line \(error.position.line) of a patch, \(error.message)"
    problems.append(Problem(file: source.path, position: position, message: message))
  }

  private mutating func remote(
    _ entry: String, _ role: Kustomization.Role, of source: Kustomization
  )
    -> String?
  {
    let isExcluded = PathPatterns(remotes.excluded).covers(
      entry.split(separator: "/").map(String.init))
    guard remotes.areFetched, !isExcluded else {
      leaveOut(isExcluded ? .excludedBase : .remoteBase, entry, of: source, as: role)
      return nil
    }
    hasHiddenObjects = true
    return entry
  }

  // MARK: Plugins

  /// The configurations are built first, because only then are their paths known.
  private mutating func plugins(in source: Kustomization) throws(Problem) -> [Value] {
    var visible = source
    visible.content = source.content.with(
      path: ["commonAnnotations", "config.kubernetes.io/local-config"], "false")
    let plan = BuildPlan(of: visible, in: index, remotes, builds, within: including)
    leftOut += plan.leftOut.map {
      LeftOut(file: $0.file, omission: $0.omission, changesOthers: true)
    }
    if let problem = plan.problems.first { throw problem }

    switch builds.objects(of: plan.input) {
    case .success(let output): return plan.objects(from: output).map(\.value)
    case .failure(.refused(let message)): throw plan.problem(from: message)
    case .failure(.unavailable(let message)): throw Problem(file: source.path, message: message)
    }
  }

  /// Copies the configurations of built-in plugins, and leaves out those that would run a program.
  private mutating func copy(
    _ plugins: [Value], _ role: Kustomization.Role, from path: String, of source: Kustomization,
    to folder: String
  ) throws(Problem) -> String? {
    var text = Bytes()
    for plugin in plugins {
      // kustomize would unpack a nested list, whose paths have not been checked.
      guard plugin["apiVersion"] == "builtin", plugin["items"] == nil,
        !plugin.string("kind").hasPrefix("Helm")
      else {
        leaveOut(.generator, String(plugin.string("kind")), of: source, as: role)
        continue
      }
      guard including.count < RepositoryLimits.repositoryDepth else {
        throw Problem(file: path, message: "plugins include each other, which is a cycle")
      }
      including.append(path)
      defer { including.removeLast() }
      text += "---\n\(copyingPaths(in: plugin, of: source, to: folder).yaml)".utf8
    }
    if text.isEmpty { return nil }

    hasHiddenObjects = hasHiddenObjects || role == .generator
    let name = originals.add(path)
    write(text, to: "\(folder)/\(name)")
    return name
  }

  private static func documents(in bytes: Bytes, of path: String) throws(Problem) -> [Value] {
    var documents: [Value] = []
    let error = LoadedFile(name: "", bytes: bytes).forEachObject { documents.append($0.value) }
    if let error { throw Problem(error, in: path) }
    return documents
  }

  // MARK: Results

  private mutating func leaveOut(
    _ cause: Omission.Cause, _ part: String, of source: Kustomization, as role: Kustomization.Role
  ) {
    let subject = "\(part) in \(Paths.relative(source.path, to: index.checkout.root))"
    leftOut.append(
      LeftOut(
        file: source.path, omission: Omission(cause, ByteString(subject)),
        changesOthers: role != .resource && role != .generator))
  }

  private mutating func write(_ bytes: Bytes, to path: String) {
    input.files[path] = bytes
    size.files += 1
    size.bytes += bytes.count
  }
}

extension BuildPlan.Problem {
  init(_ error: SyntaxError, in file: String) {
    self.init(file: file, position: error.position, message: String(error.message))
  }
}
