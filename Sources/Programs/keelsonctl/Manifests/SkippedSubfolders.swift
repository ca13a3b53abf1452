internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives

/// Manifests that a command has not read, because they are in subfolders or behind links.
struct SkippedSubfolders {
  private let example: ByteString

  /// Returns nil if nothing was skipped.
  /// - Parameter names: the values of `-f`.
  init?(
    of names: [String], isRecursive: Bool, excluding patterns: [String] = [],
    besides files: [any ManifestFile]
  ) {
    let tree = DiskTree()
    lazy var read = Set(files.compactMap { tree.canonical(String($0.name)) })
    let folders = UnreadFolder.all(below: names, isRecursive: isRecursive, excluding: patterns) {
      read.contains($0)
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
      "nothing was written, because subfolders with manifests were not read, such as \(example); "
        + "\(Omission.Cause.subfolder.remedy)")
  }
}
