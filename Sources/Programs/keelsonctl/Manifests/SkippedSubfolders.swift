internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives

/// Manifests that a command has not read, because they are in subfolders or behind links.
struct SkippedSubfolders {
  private let example: ByteString

  /// Returns nil if nothing was skipped.
  /// - Parameter names: the values of `-f`.
  /// - Parameter kustomizations: the values of `-k`.
  init?(
    of names: [String], isRecursive: Bool, excluding patterns: [String] = [],
    besides files: [any ManifestFile], kustomizations: [String] = []
  ) {
    let tree = DiskTree()
    lazy var read = Set(files.compactMap { tree.canonical(String($0.name)) })
    let built = kustomizations.compactMap(tree.canonical)
    let folders = UnreadFolder.all(below: names, isRecursive: isRecursive, excluding: patterns) {
      file in
      read.contains(file) || built.contains { file.hasPrefix($0 + "/") }
    }
    guard let first = folders.first else { return nil }
    example = TerminalText.printable(ByteString(first.example ?? first.name))
  }

  func warn() {
    Output.writeError("Warning: files in subfolders are not read without -R, such as \(example)\n")
  }

  /// The failure of an apply, whose result would lack the objects of these files.
  var refusal: Failure {
    Failure(
      .error,
      "subfolders with manifests were not read, such as \(example); "
        + "\(Omission.Cause.subfolder.remedy)")
  }
}
