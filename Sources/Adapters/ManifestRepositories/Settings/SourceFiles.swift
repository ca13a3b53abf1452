internal import KeelsonPrimitives

/// The files of a checkout that reach Flux through the source of a Kustomization.
struct SourceFiles {
  /// The `ignore` of the GitRepository.
  var ignored: ByteString = ""
  /// The only files and folders that the source has, and why it lacks another; nil if it has all.
  var limit: (paths: [[Substring]], reason: ByteString)?

  func ignores(in folder: String, of index: FileIndex) -> SourceIgnore {
    SourceIgnore(in: folder, of: index, adding: ignored)
  }

  /// Returns nil if the source has the file.
  func reasonForAbsence(of file: String, in index: FileIndex) -> ByteString? {
    if ignores(in: Paths.parent(of: file), of: index).contains(file) {
      return ".sourceignore, the ignore of its GitRepository or their defaults exclude it"
    }
    let steps = Paths.steps(of: Paths.relative(file, to: index.checkout.root))
    guard let limit, !limit.paths.contains(where: { steps.starts(with: $0) }) else { return nil }
    return limit.reason
  }
}
