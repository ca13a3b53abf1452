import ProcessHarness

/// Partitions between members. Clients reach both sides, so an isolated leader gets requests that it must not serve.
extension TortureRound {
  func partition() async throws -> Bool {
    guard cluster.network != nil, let first = pick(model.members, favouring: await leader()) else {
      return false
    }
    let side = model.machines.indices.filter { $0 == first || chance(20) }
    let others = model.machines.indices.filter { !side.contains($0) }
    note("partition \(names(side)) from \(names(others))")
    try setBrokenLinks(Set(side.flatMap { index in others.map { [index, $0] } }))
    return true
  }

  func breakLink() throws -> Bool {
    let ends = Array(model.members.shuffled(using: &random).prefix(2))
    guard cluster.network != nil, ends.count == 2 else { return false }
    note("break the link \(names(ends))")
    try setBrokenLinks(model.brokenLinks.union([Set(ends)]))
    return true
  }

  func heal() throws -> Bool {
    if model.brokenLinks.isEmpty { return false }
    note("heal the network")
    try setBrokenLinks([])
    return true
  }

  private func setBrokenLinks(_ links: Set<Set<Int>>) throws {
    let changed = Set(links.symmetricDifference(model.brokenLinks).joined())
    model.brokenLinks = links
    for index in changed.sorted() {
      try cluster.network?.dropPackets(
        from: index, to: model.machines.indices.filter { !model.areConnected(index, $0) })
    }
  }
}
