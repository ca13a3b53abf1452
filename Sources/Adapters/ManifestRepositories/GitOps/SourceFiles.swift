internal import KeelsonPrimitives

/// The files of a checkout that reach Flux through the source of a Kustomization.
struct SourceFiles {
  /// The `ignore` of the GitRepository.
  var ignored: ByteString = ""
  /// The files and folders that an ArtifactGenerator copies; nil without one.
  var copied: [[Substring]]?

  /// Returns nil if the source has the file.
  func reasonForAbsence(of file: String, in checkout: Checkout) -> ByteString? {
    if SourceIgnore(in: Paths.parent(of: file), checkout, adding: ignored).contains(file) {
      return ".sourceignore, the ignore of its GitRepository or their defaults exclude it"
    }
    let steps = Paths.relative(file, to: checkout.root).split(separator: "/")
    guard let copied, !copied.contains(where: { steps.starts(with: $0) }) else { return nil }
    return "its ArtifactGenerator does not copy it"
  }
}
