internal import ArgumentParser
internal import Glibc

struct Envtest: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "envtest",
    abstract:
      "Prepares a folder with which envtest starts Keelson instead of etcd and kube-apiserver.",
    usage: "keelsonctl envtest <directory>",
    discussion: """
      The folder gets the links kube-apiserver and etcd to the keelson program beside keelsonctl or \
      on the PATH, and a link to kubectl if that is on the PATH. Only links are replaced. The command \
      prints the folder's absolute path.
      """,
    examples: ["KUBEBUILDER_ASSETS=$(keelsonctl envtest bin/keelson) go test ./..."])

  @Argument(help: ArgumentHelp("The folder.", valueName: "directory"), completion: .directory)
  var words: [String] = []

  /// The flag that such a path has in other commands.
  @Option(help: .hidden) var out: String?

  mutating func validate() { words += [out].compactMap(\.self) }

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard words.count == 1, let directory = words.first, !directory.isEmpty else {
      throw Failure.badArguments("envtest command requires one directory")
    }
    let server = try InstalledPrograms.server()
    for end in directory.indices.dropFirst().filter({ directory[$0] == "/" }) + [directory.endIndex]
    {
      unsafe mkdir(String(directory[..<end]), 0o755)
    }
    guard let folder = InstalledPrograms.resolved(directory) else {
      throw Self.failure("cannot create \(directory)")
    }
    let servers = ["kube-apiserver", "etcd"].map { "\(folder)/\($0)" }
    if let file = servers.first(where: Self.isFile) {
      throw Failure(.error, "\(file) is not a link, and would be lost: choose another folder")
    }
    for link in servers { try Self.link(link, to: server) }
    if let kubectl = InstalledPrograms.find("kubectl"), !Self.isFile(folder + "/kubectl") {
      try Self.link(folder + "/kubectl", to: kubectl)
    }
    Output.write(folder + "\n")
  }

  /// Returns whether something other than a symbolic link has this path.
  private static func isFile(_ path: String) -> Bool {
    var information = stat()
    return unsafe lstat(path, &information) == 0 && information.st_mode & S_IFMT != S_IFLNK
  }

  /// Replaces a link atomically, because test runs in parallel may share the folder.
  private static func link(_ path: String, to target: String) throws(Failure) {
    let temporary = "\(path).\(getpid())"
    guard unsafe symlink(target, temporary) == 0, unsafe rename(temporary, path) == 0 else {
      throw failure("cannot create \(path)")
    }
  }

  private static func failure(_ message: String) -> Failure {
    Failure(.error, "\(message): \(unsafe String(cString: strerror(errno)))")
  }
}
