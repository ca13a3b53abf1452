internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The input that no cluster applies. It is checked like the rest, but its mistakes break nothing.
extension RepositoryReader {
  func isApplied(_ path: String) -> Bool {
    Paths.ancestry(of: path, upTo: checkout.root).contains(where: appliedPaths.contains)
  }

  /// Returns the kustomization that would have to list a file, or a folder's kustomization.
  func nearestKustomization(to file: String) -> String? {
    Paths.ancestry(of: Paths.parent(of: file), upTo: checkout.root).lazy
      .compactMap { self.index.kustomization(in: $0)?.path }.first { $0 != file }
  }

  /// Records the files that no cluster applies, and warns of those that seem to be forgotten.
  func noteUnappliedInput() {
    if !appliedPaths.isEmpty {
      result.unappliedFiles.formUnion(selection.files.filter { !isApplied($0) }.map(result.name))
    }

    for top in index.tops where selected.contains(top) && !isApplied(top) && !covered.contains(top)
    {
      guard let nearest = nearestKustomization(to: top) else { continue }
      let isBeside = Paths.parent(of: nearest) == Paths.parent(of: top)
      guard isBeside || isApplied(nearest), isManifest(top) else { continue }

      result.unappliedFiles.insert(result.name(of: top))
      reportMissingEntries(of: nearest)
      if result.options.isLimitedToApplied { continue }
      let message: ByteString =
        "no cluster applies it, because \(result.name(of: nearest)) does not list it"
      result.warn(aboutFile: top, message)
    }
  }

  /// Lists the rest of the input as skipped, in place of checking it.
  func skipUnappliedInput() {
    for path in selection.files where !isApplied(path) && !result.accounted.contains(path) {
      let omission = index.kustomization(at: path) == nil ? index.omission(of: path) : nil
      result.skip(path, omission ?? Omission(.unapplied, result.name(of: path)))
    }
    // CRDs are often installed by hand.
    addContext(index.crdFiles.subtracting(consumed))
    reportUnreadSubfolders()
  }

  /// Reports the entries that name nothing, in a kustomization whose file the input may have been.
  private func reportMissingEntries(of file: String) {
    guard !isInput(file), !isExcluded(file), isApplied(file),
      let source = index.kustomization(at: file)
    else { return }
    for entry in source.missingResources {
      result.fail(file, at: source.position { $0 == entry }, "\(ByteString(entry)) does not exist")
    }
  }

  func isManifest(_ file: String) -> Bool {
    index.kustomization(at: file).map { !$0.isComponent } ?? (index.omission(of: file) == nil)
  }
}
