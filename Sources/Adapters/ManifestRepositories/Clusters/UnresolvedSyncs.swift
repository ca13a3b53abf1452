internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The syncs whose folders were not found. Each has a wrong path, or is for another repository.
/// Any cluster of the checkout may tell which, so they are judged last.
struct UnresolvedSyncs {
  private struct Entry {
    var step: ClusterWalk.Step
    /// Whether its own cluster has found another folder of its source.
    var isLocal: Bool
    var isSwitchedOff: Bool
    var includesOtherRepository: Bool
    var locationInArtifact: Artifact.Location?
  }

  private var entries: [Entry] = []
  /// The sources whose folders were found in this repository.
  private(set) var localSources: Set<ByteString> = []

  mutating func add(_ walk: ClusterWalk) {
    localSources.formUnion(walk.sources.values.flatMap(\.local))
    for step in walk.unresolved {
      let sources = walk.visibleSources(for: step)
      entries.append(
        Entry(
          step: step, isLocal: sources.isLocal(step.sync), isSwitchedOff: walk.role == .switchedOff,
          includesOtherRepository: sources.includesOtherRepository(at: step.sync),
          locationInArtifact: sources.locationInArtifact(of: step.sync)))
    }
  }

  /// - Parameter strays: files that nothing applies, which may have been moved away from a path.
  func notes(in survey: Survey, strays: [String]) -> [Note] {
    entries.map { entry in
      let sync = entry.step.sync
      let path = sync.writtenPath.isEmpty ? "./" : sync.writtenPath
      if let mistake = mistake(of: entry, path: path, survey) {
        return Note(.failure, about: sync.object, at: sync.field("path"), mistake)
          .caused(by: strays.prefix(1)).doubted(because: sync.object.gap)
      }
      if case .unknown? = entry.locationInArtifact, !entry.isSwitchedOff {
        return Note(Omission(.artifact, "that of \(sync.title)"), about: sync.object)
      }
      let subject: ByteString = "\(path) of \(sync.title)"
      if path.contains(UnknownValues.marker), !entry.isSwitchedOff {
        return Note(Omission(.unmodelled, "the path \(subject)"), about: sync.object)
      }
      return Note(
        Omission(.otherSource, subject), in: sync.object.origin, causes: sync.object.causes)
    }
  }

  private func mistake(of entry: Entry, path: ByteString, _ survey: Survey) -> ByteString? {
    if entry.isSwitchedOff || entry.includesOtherRepository || path.contains(UnknownValues.marker) {
      return nil
    }
    switch entry.locationInArtifact {
    case .missing: return "its ArtifactGenerator copies nothing to \(path)"
    case .folder(let origin) where entry.isLocal:
      let folder = ByteString(origin.joined(separator: "/"))
      return """
        its ArtifactGenerator takes this path from \(folder), but the repository has no such folder
        """
    case nil where namesThisRepository(entry, survey): return "the repository has no folder \(path)"
    default: return nil
    }
  }

  private func namesThisRepository(_ entry: Entry, _ survey: Survey) -> Bool {
    let sync = entry.step.sync
    let checkout = survey.checkout
    let tree = survey.tree
    if sync.path.isEmpty { return false }

    // Git has no empty folders, except for submodules that are not checked out.
    let suffix = "/" + sync.path.joined(separator: "/")
    let nearest = Paths.ancestry(of: checkout.root + suffix).first(where: tree.isFolder)
    if let nearest, tree.names(in: nearest)?.isEmpty == true { return false }
    if entry.isLocal { return true }

    // The sync may be a template, or part of an example that has its own root.
    let isTemplate = suffix.contains { "${<".contains($0) }
    let hasOtherRoot = Paths.ancestry(of: sync.object.origin, upTo: checkout.root)
      .contains { tree.isFolder($0 + suffix) }
    guard checkout.isGit, !isTemplate, !hasOtherRoot else { return false }

    // A URL means the same in all clusters, but the name of a Flux source does not.
    guard let source = sync.flux?.source else { return localSources.contains(sync.source) }
    return source == .bootstrapSource && entry.step.cluster.isEmpty
  }
}
