internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// A folder or a file that is ready to be turned into objects.
struct Build {
  let root: Kustomization
  let parts: FileIndex.Parts
  /// Nil if the files are taken as they are written.
  let plan: BuildPlan?
  /// The Flux Kustomization or the source of an Application that it is built for.
  let sync: Sync?
  /// The files besides its parts that can change all its objects.
  var causes: Set<String> = []
  /// What was not evaluated, although it can change all its objects.
  var gap: Omission?

  /// Returns, for each of its files, the settings and the other files that can change its objects.
  func influences(in index: FileIndex) -> [String: Set<String>] {
    var influences: [String: Set<String>] = [:]
    let inner = parts.settings.compactMap(index.kustomization(at:)).filter {
      $0.folder != root.folder
    }

    // The inner ones go first, because an outer one may copy a field from what they have changed.
    for source in inner.reversed() + [root] {
      let own = index.parts(of: source).all
      let settings =
        (source.isGenerated ? [] : [source.path])
        + index.references(of: source).filter { $0.role != .resource }.flatMap {
          index.kustomization(in: $0.path).map { index.parts(of: $0).all } ?? [$0.path]
        }

      var changing = Set(settings)
      let copies = index.fieldCopies(in: settings)
      for file in copies.isEmpty ? [] : own {
        let isCopiedFrom = index.summary(of: file).kinds.contains { kind in
          copies.contains { $0.reads(kind: kind) }
        }
        if isCopiedFrom { changing.formUnion(influences[file, default: []].union([file])) }
      }
      for file in own {
        influences[file, default: []].formUnion(changing)
      }
    }
    return influences
  }
}
