internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The orders whose folders were not found. Each has a wrong path, or is for another repository.
/// Any cluster of the checkout may tell which, so they are reported last.
struct UnresolvedOrders {
  private struct Order {
    var step: ClusterWalk.Step
    /// Whether its own cluster has found another folder of its source.
    var isLocal: Bool
    /// Whether it is switched off, or its source includes other repositories.
    var isExempt: Bool
    var locationInArtifact: Artifact.Location?
  }

  private var orders: [Order] = []
  private var localRevisions: Set<ByteString> = []

  mutating func add(_ walk: ClusterWalk) {
    localRevisions.formUnion(walk.sources.values.flatMap(\.local))
    for step in walk.unresolved {
      let sources = walk.visibleSources(for: step)
      let isExempt = !walk.isDeclared || sources.includesOtherRepository(at: step.sync)
      orders.append(
        Order(
          step: step, isLocal: sources.isLocal(step.sync), isExempt: isExempt,
          locationInArtifact: sources.locationInArtifact(of: step.sync)))
    }
  }

  /// - Parameter includingOthers: whether wrong paths outside the input count too.
  func report(to reader: RepositoryReader, includingOthers: Bool) {
    let result = reader.result
    for order in orders {
      let sync = order.step.sync
      let isSelected = order.step.isSelected
      guard isSelected || includingOthers && !reader.isExcluded(sync.object.origin) else {
        continue
      }
      let path = sync.spec.string("path", or: "./")

      switch order.locationInArtifact {
      case .unknown where !order.isExempt:
        if isSelected {
          result.skip(sync.object.origin, Omission(.artifact, "that of \(sync.title)"))
        }
      case .missing where !order.isExempt:
        result.fail(
          sync.object, at: sync.field("path"), "its ArtifactGenerator copies nothing to \(path)")
      case .folder(let origin) where order.isLocal && !order.isExempt:
        let folder = ByteString(origin.joined(separator: "/"))
        result.fail(
          sync.object, at: sync.field("path"),
          "its ArtifactGenerator takes this path from \(folder), but the repository has no such folder"
        )
      case nil where isMistake(order, in: reader.checkout):
        result.fail(sync.object, at: sync.field("path"), "the repository has no folder \(path)")
      default:
        if isSelected {
          result.skip(sync.object.origin, Omission(.otherSource, "\(path) of \(sync.title)"))
        }
      }
    }
  }

  private func isMistake(_ order: Order, in checkout: Checkout) -> Bool {
    let sync = order.step.sync
    let isUnknown = sync.spec.string("path").contains(UnknownValues.marker)
    if order.isExempt || isUnknown || sync.path.isEmpty { return false }

    // Git has no empty folders, except for submodules that are not checked out.
    let suffix = "/" + sync.path.joined(separator: "/")
    let nearest = Paths.ancestry(of: checkout.root + suffix).first(where: Paths.isFolder)
    if let nearest, Directory.names(in: nearest)?.isEmpty == true { return false }
    if order.isLocal { return true }

    // The order may be a template, or part of an example that has its own root.
    let isTemplate = suffix.contains { "${<".contains($0) }
    let hasOtherRoot = Paths.ancestry(of: sync.object.origin, upTo: checkout.root)
      .contains { Paths.isFolder($0 + suffix) }
    guard checkout.isGit, !isTemplate, !hasOtherRoot else { return false }

    // A URL means the same in all clusters, but the name of a Flux source does not.
    guard sync.isFlux else { return localRevisions.contains(sync.revision) }
    return sync.source == "GitRepository/flux-system/flux-system" && order.step.cluster.isEmpty
  }
}
