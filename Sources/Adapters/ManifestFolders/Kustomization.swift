internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonLinuxEnvironment
internal import KeelsonManifests
internal import KeelsonPrimitives

/// A kustomization file, and what it refers to. All paths but `path` are canonical.
package struct Kustomization {
  enum Rendering {
    case done(Bytes, wrapper: String)
    case failed(String)
  }

  let path: String
  let folder: String
  let isComponent: Bool
  /// The files and folders whose objects it includes.
  private(set) var resources: [String] = []
  /// The resources that are not on the disk, and look like URLs.
  private(set) var remotes: [String] = []
  /// All files that it names, such as patches and the inputs of generators.
  private(set) var files: Set<String> = []

  package static let renderedBytesMax = 1 << 30

  init(at path: String, _ content: Value) {
    self.path = path
    folder = Self.canonical(Self.parent(of: path)) ?? path
    isComponent = content["kind"] == "Component"
    for field: ByteString in ["resources", "bases", "components", "generators", "transformers"] {
      for case let entry? in content.list(field).map({ $0.string.map(String.init) }) {
        if let local = Self.canonical(folder + "/" + entry) {
          resources.append(local)
        } else if entry.contains(":") || entry.hasPrefix("github.com/") {
          remotes.append(entry)
        }
      }
    }
    addFiles(in: content)
  }

  private mutating func addFiles(in value: Value) {
    // A generator's file may be given as KEY=PATH.
    if let name = value.string?.split(separator: "=").last,
      let file = Self.canonical(folder + "/" + String(ByteString(name)))
    {
      files.insert(file)
    }
    for inner in value.elements ?? value.object?.members.map(\.value) ?? [] { addFiles(in: inner) }
  }

  /// Returns nil if the path does not exist.
  static func canonical(_ path: String) -> String? {
    guard let resolved = unsafe realpath(path, nil) else { return nil }
    defer { unsafe free(resolved) }
    return unsafe String(cString: resolved)
  }

  static func parent(of path: String) -> String {
    path.lastIndex(of: "/").map { String(path[...$0]) } ?? "./"
  }

  /// Returns the command that renders a folder: that of kustomize, or else that of kubectl.
  package static func command() throws(ManifestSearch.Failure) -> [String] {
    let folders = (Subprocess.environment["PATH"] ?? "").split(separator: ":")
    let command = [["kustomize", "build"], ["kubectl", "kustomize"]].first { command in
      folders.contains { unsafe access("\($0)/\(command[0])", X_OK) == 0 }
    }
    guard let command else { throw .init("a kustomization needs kustomize or kubectl in PATH") }
    return command
  }

  /// Renders it through a temporary kustomization, which asks for the origin of each object.
  func render() throws(ManifestSearch.Failure) -> Rendering {
    let command = try Self.command()
    let parent = Subprocess.environment["TMPDIR"].flatMap(Self.canonical) ?? "/tmp"
    var template = Array("\(parent)/keelson-XXXXXX".utf8CString)
    guard let wrapper = unsafe mkdtemp(&template).map({ unsafe String(cString: $0) }) else {
      throw .init(reading: parent)
    }
    let names = ["kustomization.yaml", "output", "errors"].map { "\(wrapper)/\($0)" }
    let files = names.map { unsafe open($0, O_RDWR | O_CREAT | O_CLOEXEC, 0o600) }
    defer {
      for file in files { close(file) }
      for name in names + [wrapper] { unsafe remove(name) }
    }

    // kustomize takes no absolute path for a folder.
    let root = String(repeating: "../", count: wrapper.split(separator: "/").count)
    let content = Value.object([
      "buildMetadata": .array(["originAnnotations"]),
      "resources": .array([.string(ByteString(root + folder.dropFirst()))]),
    ])
    guard !files.contains(-1), Descriptor.write(content.json, to: files[0]) else {
      throw .init(reading: wrapper)
    }
    // Flux lets a kustomization use files outside its folder.
    let arguments = command + ["--load-restrictor=LoadRestrictionsNone", wrapper]
    let outcome = Subprocess.run(
      arguments.map { Bytes($0.utf8) }, adding: ["GIT_TERMINAL_PROMPT": "0"],
      redirecting: [(STDOUT_FILENO, files[1]), (STDERR_FILENO, files[2])])

    let result = outcome == .exited(0) ? files[1] : files[2]
    guard lseek(result, 0, SEEK_SET) == 0,
      let output = Descriptor.contents(ofOpen: result, bytesMax: Self.renderedBytesMax)
    else { throw .init("\(path): \(command[0]) printed more than \(Self.renderedBytesMax) bytes") }
    if outcome == .exited(0) { return .done(output, wrapper: wrapper) }

    // Leave out the part of the message that is about the wrapper.
    let text = String(decoding: output, as: UTF8.self)
    let start = text.firstRange(of: "path '\(folder)': ")?.upperBound ?? text.startIndex
    let message = text[start...].split(whereSeparator: \.isWhitespace).joined(separator: " ")
    return .failed(message.isEmpty ? "\(command[0]) \(outcome)" : message)
  }
}
