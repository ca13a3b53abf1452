internal import Dispatch
internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonLinuxEnvironment
internal import KeelsonManifestFolders
package import KeelsonPrimitives
internal import Synchronization

/// Runs `kustomize build`, or else `kubectl kustomize`, on a temporary copy of each input.
package struct KustomizeProgram: Builder {
  /// Nil if neither program is installed.
  private let command: [String]?

  /// - Parameter path: the folders to search, as in the variable `PATH`.
  package init(path: String? = nil) {
    let folders = (path ?? Subprocess.environment["PATH"] ?? "").split(separator: ":")
    let candidates = [("kustomize", "build"), ("kubectl", "kustomize")].flatMap { program, verb in
      folders.map { ["\($0)/\(program)", verb] }
    }
    command = candidates.first { unsafe access($0[0], X_OK) == 0 }
  }

  package func build(_ inputs: [BuildInput]) -> [Result<Bytes, BuildFailure>] {
    let missing = BuildFailure.unavailable("its build needs kustomize or kubectl in PATH")
    let results = Mutex(
      [Result<Bytes, BuildFailure>](repeating: .failure(missing), count: inputs.count))
    let next = Atomic(0)

    if let command {
      DispatchQueue.concurrentPerform(iterations: RepositoryLimits.parallelBuilds) { _ in
        while case let index = next.add(1, ordering: .relaxed).oldValue, index < inputs.count {
          let result = Result { () throws(BuildFailure) in try Self.run(command, on: inputs[index])
          }
          results.withLock { $0[index] = result }
        }
      }
    }
    return results.withLock { $0 }
  }

  private static func run(_ command: [String], on input: BuildInput) throws(BuildFailure) -> Bytes {
    var workspace = try Workspace()
    for (path, bytes) in input.files {
      try workspace.write(bytes, to: path)
    }
    let output = try workspace.create("output")
    defer { close(output) }
    let errors = try workspace.create("errors")
    defer { close(errors) }

    let program = RunningProgram()
    let deadline = DispatchTime.now() + .seconds(RepositoryLimits.renderSeconds)
    DispatchQueue.global().asyncAfter(deadline: deadline) { program.signal(SIGKILL) }

    // A kuberc file could add flags that enable plugins. With Go's default GOGC, a third of a short
    // run goes to its garbage collector.
    let variables = ["GIT_TERMINAL_PROMPT": "0", "KUBERC": "off", "GOGC": "400"]
    let outcome = Subprocess.run(
      (command + ["\(workspace.path)/\(input.root)"]).map { Bytes($0.utf8) }, adding: variables,
      as: program, redirecting: [(STDOUT_FILENO, output), (STDERR_FILENO, errors)])

    let name = Paths.name(of: command[0])
    switch outcome {
    case .exited(0):
      return try workspace.contents(of: "output")
    case .exited:
      let lines = String(decoding: try workspace.contents(of: "errors"), as: UTF8.self)
        .replacing(workspace.path + "/", with: "").split(separator: "\n")
      let message = lines.filter { !$0.hasPrefix("# Warning") }.joined(separator: " ")
      throw .refused(message.isEmpty ? "\(name) \(outcome)" : message)
    case .signalled(SIGKILL) where DispatchTime.now() >= deadline:
      throw .refused("\(name) took more than \(RepositoryLimits.renderSeconds) seconds")
    default:
      throw .unavailable("\(name) \(outcome)")
    }
  }
}

/// A private temporary folder, which is removed with all that was written to it.
private struct Workspace: ~Copyable {
  let path: String
  private var created: [String] = []

  init() throws(BuildFailure) {
    let parent = Subprocess.environment["TMPDIR"].flatMap(DiskTree().canonical) ?? "/tmp"
    var template = Array("\(parent)/keelson-XXXXXX".utf8CString)
    guard let path = unsafe mkdtemp(&template).map({ unsafe String(cString: $0) }) else {
      throw Self.failure(at: parent)
    }
    self.path = path
  }

  deinit {
    for entry in created.reversed() + [path] {
      unsafe remove(entry)
    }
  }

  /// Returns the descriptor of a new file.
  mutating func create(_ name: String) throws(BuildFailure) -> Int32 {
    let file = "\(path)/\(name)"
    let folder = Paths.parent(of: file)
    if unsafe mkdir(folder, 0o700) == 0 {
      created.append(folder)
    }
    let descriptor = unsafe open(file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
    guard descriptor >= 0 else { throw Self.failure(at: path) }
    created.append(file)
    return descriptor
  }

  mutating func write(_ bytes: Bytes, to name: String) throws(BuildFailure) {
    let descriptor = try create(name)
    defer { close(descriptor) }
    guard Descriptor.write(bytes, to: descriptor) else { throw Self.failure(at: path) }
  }

  func contents(of name: String) throws(BuildFailure) -> Bytes {
    let bytes = Descriptor.contents(of: "\(path)/\(name)", bytesMax: RepositoryLimits.builtBytes)
    guard let bytes else { throw Self.failure(at: "the output of kustomize") }
    return bytes
  }

  private static func failure(at place: String) -> BuildFailure {
    .unavailable("\(place): \(SourceError.lastError.message)")
  }
}
