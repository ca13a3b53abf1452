internal import Dispatch
internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonLinuxEnvironment
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

/// One run of kustomize, on a temporary copy of a kustomization and of all that it names.
///
/// In the copy, each kustomization has its files in its own folder. So they can come from anywhere
/// in the repository, as with Flux, while kustomize itself refuses any path that was not copied.
final class KustomizeBuild {
  /// A mistake in the repository. `file` is a canonical path.
  struct Problem: Error {
    var file: String
    var position = Position.start
    var message: String

    /// Whether kustomize has not found the object or the patch that a change needs.
    var lacksTarget: Bool {
      let signs = [
        "no matches for", "no resource matches", "nothing selected", "unable to find",
        "cannot be mapped", "cannot merge or replace", "must specify one of", "is empty",
      ]
      return signs.contains { message.contains($0) }
    }
  }

  /// What was left out of the copy, with the kustomization file that names it.
  private(set) var omissions: [(file: String, omission: Omission)] = []
  /// The remote bases that were left in.
  private(set) var remotes: [String] = []

  private let command: [String]
  private let checkout: Checkout
  private let fetchesRemotes: Bool
  private let unneeded: Set<String>
  private let workspace: String
  /// The original path of each copy, by the number in the copy's name.
  private var originals: [String] = []
  private var created: [String] = []
  private var copiedFolders: [String: String] = [:]
  /// The folders that are being copied, outermost first.
  private var including: [String] = []

  private static let stem = "keelson-copy-"

  /// The command that renders a folder; nil if none is installed.
  static var installedCommand: [String]? {
    let folders = (Subprocess.environment["PATH"] ?? "").split(separator: ":")
    return [["kustomize", "build"], ["kubectl", "kustomize"]].first { command in
      folders.contains { unsafe access("\($0)/\(command[0])", X_OK) == 0 }
    }
  }

  /// - Parameter unneeded: the files of resources to leave out.
  init(in checkout: Checkout, fetchesRemotes: Bool, without unneeded: Set<String> = [])
    throws(ManifestSearch.Failure)
  {
    guard let command = Self.installedCommand else {
      throw .init("a kustomization needs kustomize or kubectl in PATH")
    }

    let parent = Subprocess.environment["TMPDIR"].flatMap(Paths.canonical) ?? "/tmp"
    var template = Array("\(parent)/keelson-XXXXXX".utf8CString)
    guard let workspace = unsafe mkdtemp(&template).map({ unsafe String(cString: $0) }) else {
      throw .init(reading: parent)
    }
    self.command = command
    self.checkout = checkout
    self.fetchesRemotes = fetchesRemotes
    self.unneeded = unneeded
    self.workspace = workspace
  }

  deinit {
    for path in created.reversed() + [workspace] { unsafe remove(path) }
  }

  /// Returns the objects in kustomize's order.
  func objects(of root: Kustomization) throws(Problem) -> [RenderedObject] {
    var traced = root
    let metadata = root.content.list("buildMetadata")
    let keepsOrigins = metadata.contains("originAnnotations")
    traced.content = root.content.with("buildMetadata", .array(metadata + ["originAnnotations"]))

    let output = LoadedFile(name: "", bytes: try run(traced))
    var objects: [RenderedObject] = []
    let error = output.forEachObject { node in
      let path: [ByteString] = ["metadata", "annotations", "config.kubernetes.io/origin"]
      var value = node.value
      let text = String(value.value(at: path)?.string ?? "")
      let restored = keepsOrigins ? withOriginalPaths(text, relativeTo: root.folder) : nil
      value = value.with(path: path[...], restored.map { .string(ByteString($0)) })
      if value[path: "metadata", "annotations"] == .emptyObject {
        value = value.with(path: path.dropLast(), nil)
      }
      objects.append(RenderedObject(value, from: lastOriginal(in: text) ?? root.path))
    }
    if let error { throw Problem(file: root.path, message: "in its output, \(error.message)") }
    return objects
  }

  private func run(_ root: Kustomization) throws(Problem) -> Bytes {
    let folder = "\(workspace)/\(try copy(root))"
    let names = [folder + ".output", folder + ".errors"]
    created += names
    let files = names.map { unsafe open($0, O_RDWR | O_CREAT | O_CLOEXEC, 0o600) }
    defer { for file in files { close(file) } }
    guard !files.contains(-1) else { throw Self.systemProblem(workspace) }

    let program = RunningProgram()
    let deadline = DispatchTime.now() + .seconds(RepositoryLimits.renderSeconds)
    DispatchQueue.global().asyncAfter(deadline: deadline) { program.signal(SIGKILL) }

    // A kuberc file could add flags that enable plugins.
    let outcome = Subprocess.run(
      (command + [folder]).map { Bytes($0.utf8) },
      adding: ["GIT_TERMINAL_PROMPT": "0", "KUBERC": "off"], as: program,
      redirecting: [(STDOUT_FILENO, files[0]), (STDERR_FILENO, files[1])])
    if outcome == .signalled(SIGKILL), DispatchTime.now() >= deadline {
      let message = "\(command[0]) took more than \(RepositoryLimits.renderSeconds) seconds"
      throw Problem(file: root.path, message: message)
    }
    let output = try Self.contents(of: names[outcome == .exited(0) ? 0 : 1])
    if outcome == .exited(0) { return output }

    let text = String(decoding: output, as: UTF8.self).split(separator: "\n")
      .filter { !$0.hasPrefix("# Warning") }.joined(separator: " ")
    let file = lastOriginal(in: text) ?? root.path
    if Paths.isFile(file), let error = PathFile(path: file).forEachObject({ _ in }) {
      throw Problem(file: file, position: error.position, message: String(error.message))
    }
    let message = withOriginalPaths(text, relativeTo: checkout.root)
    throw Problem(
      file: file, message: message.isEmpty ? "\(command[0]) \(outcome)" : message)
  }

  // MARK: Copying

  /// Returns the name of the new folder in the workspace.
  private func copy(_ source: Kustomization) throws(Problem) -> String {
    guard let real = Paths.canonical(source.path), checkout.allows(real, from: source.folder) else {
      throw Problem(file: source.path, message: "the link leads out of the repository")
    }
    if let error = source.syntaxError {
      throw Problem(file: source.path, position: error.position, message: String(error.message))
    }
    including.append(source.folder)
    defer { including.removeLast() }

    let name = newName(for: source.path)
    let folder = "\(workspace)/\(name)"
    guard unsafe mkdir(folder, 0o700) == 0 else { throw Self.systemProblem(workspace) }
    created.append(folder)

    var content = source.content
    for field: ByteString in ["helmCharts", "helmChartInflationGenerator"]
    where !content.list(field).isEmpty {
      omit(.generator, "\(field)", of: source)
      content = content.with(field, nil).with("resources", .array(content.list("resources")))
    }
    content = try copyingPaths(in: content, of: source, to: folder)
    try write(content.json, to: folder + "/kustomization.yaml")
    return name
  }

  private func copyingPaths(in value: Value, of source: Kustomization, to folder: String)
    throws(Problem) -> Value
  {
    var problem: Problem?
    let result = Kustomization.replacingPaths(in: value) { entry, role in
      do throws(Problem) {
        return problem == nil ? try copy(entry, role, of: source, to: folder) : nil
      } catch {
        problem = error
        return nil
      }
    }
    if let problem { throw problem }
    return result ?? value
  }

  /// Returns the entry for the copy, or nil to leave it out.
  private func copy(
    _ entry: String, _ role: Kustomization.Role, of source: Kustomization, to folder: String
  ) throws(Problem) -> String? {
    func problem(_ text: String) -> Problem {
      Problem(
        file: source.path, position: source.position { $0 == entry }, message: "\(entry) \(text)")
    }
    guard let path = source.resolve(entry) else {
      let start = entry.prefix { !$0.isWhitespace }.lowercased()
      let isInline = start.count < entry.count && !start.contains("://") || entry.hasPrefix("{")
      if isInline, role == .setting { return entry }
      if isInline, role == .plugin {
        return try copyPlugins(Bytes(entry.utf8), from: source.path, of: source, to: folder)
      }
      guard Kustomization.isRemote(start) else {
        throw problem("does not exist")
      }
      guard fetchesRemotes else {
        omit(.remoteBase, entry, of: source)
        return nil
      }
      remotes.append(entry)
      return entry
    }
    guard checkout.allows(path, from: source.folder) else {
      throw problem("is outside the repository")
    }

    if role == .resource, unneeded.contains(path) { return nil }
    if Paths.isFile(path) {
      let bytes = try Self.contents(of: path)
      if role == .plugin { return try copyPlugins(bytes, from: path, of: source, to: folder) }
      let name = newName(for: path)
      try write(bytes, to: "\(folder)/\(name)")
      return name
    }

    guard var inner = Kustomization.read(in: path) else { throw problem("has no kustomization") }
    if including.contains(path) { throw problem("includes this kustomization, which is a cycle") }
    guard including.count < RepositoryLimits.repositoryDepth else {
      throw problem("is nested deeper than \(RepositoryLimits.repositoryDepth) levels")
    }
    if role == .plugin {
      // The configurations are rendered first, because only then are their paths known.
      inner.content = inner.content.with(
        path: ["commonAnnotations", "config.kubernetes.io/local-config"], "false")
      return try copyPlugins(run(inner), from: inner.path, of: source, to: folder)
    }
    let name = if let known = copiedFolders[path] { known } else { try copy(inner) }
    copiedFolders[path] = name
    return "../" + name
  }

  /// Copies the configurations of built-in plugins, and leaves out those that would run a program.
  private func copyPlugins(
    _ bytes: Bytes, from path: String, of source: Kustomization, to folder: String
  ) throws(Problem) -> String? {
    var plugins: [Value] = []
    if let error = LoadedFile(name: "", bytes: bytes).forEachObject({ plugins.append($0.value) }) {
      throw Problem(file: path, position: error.position, message: String(error.message))
    }
    var text = Bytes()
    for plugin in plugins {
      // kustomize would unpack a nested list, whose paths have not been checked.
      guard plugin["apiVersion"] == "builtin", plugin["items"] == nil,
        !plugin.string("kind").hasPrefix("Helm")
      else {
        omit(.generator, String(plugin.string("kind")), of: source)
        continue
      }
      guard including.count < RepositoryLimits.repositoryDepth else {
        throw Problem(file: path, message: "plugins include each other, which is a cycle")
      }
      including.append(path)
      defer { including.removeLast() }
      text += try "---\n\(copyingPaths(in: plugin, of: source, to: folder).yaml)".utf8
    }
    if text.isEmpty { return nil }
    let name = newName(for: path)
    try write(text, to: "\(folder)/\(name)")
    return name
  }

  private func omit(_ cause: Omission.Cause, _ part: String, of source: Kustomization) {
    let subject = "\(part) in \(Paths.relative(source.path, to: checkout.root))"
    omissions.append((source.path, Omission(cause, ByteString(subject))))
  }

  private func write(_ bytes: Bytes, to path: String) throws(Problem) {
    let file = unsafe open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard file >= 0 else { throw Self.systemProblem(workspace) }
    defer { close(file) }
    created.append(path)
    guard Descriptor.write(bytes, to: file) else { throw Self.systemProblem(workspace) }
  }

  private static func contents(of path: String) throws(Problem) -> Bytes {
    guard let bytes = PathFile(path: path).contents else { throw systemProblem(path) }
    return bytes
  }

  private static func systemProblem(_ path: String) -> Problem {
    Problem(file: path, message: String(SourceError.lastError.message))
  }

  // MARK: Names

  private func newName(for original: String) -> String {
    originals.append(original)
    return "\(Self.stem)\(originals.count - 1)"
  }

  /// Returns the original whose number begins the text.
  private func original(numbered text: Substring) -> String? {
    Int(text.prefix(while: \.isNumber)).flatMap { originals.dropFirst($0).first }
  }

  private func lastOriginal(in text: String) -> String? {
    text.ranges(of: Self.stem).last.flatMap { original(numbered: text[$0.upperBound...]) }
  }

  private func withOriginalPaths(_ text: String, relativeTo folder: String) -> String {
    let parts = text.replacing(workspace + "/", with: "").replacing(
      "../" + Self.stem, with: Self.stem
    )
    .split(separator: Self.stem, omittingEmptySubsequences: false)
    return parts.dropFirst().reduce(String(parts.first ?? "")) { result, part in
      let rest = part.drop(while: \.isNumber)
      // The name of a copied file follows, which tells the whole path.
      guard rest != "/", let path = original(numbered: part) else { return result }
      return result + Paths.relative(path, to: folder) + rest.trimmingPrefix("/kustomization.yaml")
    }
  }
}
