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
  }

  private var orders: [Order] = []
  private var localRevisions: Set<ByteString> = []

  mutating func add(_ walk: ClusterWalk) {
    localRevisions.formUnion(walk.sources.values.flatMap(\.local))
    for step in walk.unresolved where step.isSelected {
      let sources = walk.visibleSources(for: step)
      let isExempt = !walk.isDeclared || sources.includesOtherRepository(at: step.sync)
      orders.append(Order(step: step, isLocal: sources.isLocal(step.sync), isExempt: isExempt))
    }
  }

  func report(in checkout: Checkout, to result: Repository) {
    for order in orders {
      let sync = order.step.sync
      let path = sync.spec.string("path", or: "./")
      if isMistake(order, in: checkout) {
        result.fail(sync.object, at: sync.field("path"), "the repository has no folder \(path)")
      } else {
        result.skip(sync.object.origin, Omission(.otherSource, "\(path) of \(sync.title)"))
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
