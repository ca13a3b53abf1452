internal import KeelsonManifestFolders
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives

/// Manifests that a command has not read, because they are in subfolders and `-R` was not given.
struct SkippedSubfolders {
  private let example: ByteString

  /// Returns nil if nothing was skipped.
  /// - Parameter names: the values of `-f`.
  init?(
    of names: [String], isRecursive: Bool, excluding patterns: [String] = [],
    besides files: [any ManifestFile]
  ) {
    var search = ManifestSearch()
    search.isRecursive = isRecursive
    search.excluded = patterns
    guard let file = search.firstManifest(inSubfoldersOf: names, besides: files.map(\.name)) else {
      return nil
    }
    example = TerminalText.printable(file.name)
  }

  func warn() {
    Output.writeError("Warning: files in subfolders are not read without -R, such as \(example)\n")
  }

  /// Warns, or throws if the apply would prune. Its objects may be those of the skipped files.
  func check(
    applying files: [any ManifestFile], _ query: ObjectSource.Query, to target: any ObjectSource
  ) async throws {
    guard query["prune"] == "true" else { return warn() }
    let preview = query.merging(["dryRun": "All", "diff": "false"]) { $1 }
    let count = try await target.preview(files, preview).summary.pruned ?? 0
    guard count > 0 else { return warn() }

    throw Failure(
      .error,
      "nothing was written, because --prune would delete \(counted(count, "object")) while "
        + "subfolders with manifests were not read, such as \(example); give -R to read them, or "
        + "--exclude to leave them out")
  }
}
