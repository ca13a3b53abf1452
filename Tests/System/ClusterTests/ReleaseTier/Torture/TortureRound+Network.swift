import Foundation
import KeelsonProcessHarness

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

  /// Returns the URL on which a machine listens for peers. On a distant machine, it starts a relay
  /// from the advertised URL: unlike netem, that works with every kernel and without root.
  func listenURL(of index: Int) throws -> String {
    let (advertised, delay) = (model[index].peerURL, profile.linkDelayMilliseconds)
    guard delay > 0, index % 3 == 2, let port = URL(string: advertised)?.port else {
      return advertised
    }
    let (host, target) = (cluster.nodes[index].host, LoopbackPorts.next())
    let script = Programs.packageRoot + "/Tests/System/Python/mocks/slow_link.py"
    let command = ["/usr/bin/python3", script, host, "\(port)", "\(target)", "\(delay)"]
    let words = (cluster.network?.wrapper(index) ?? []) + command
    relays[index]?.kill()
    relays[index] = try ChildProcess(words[0], Array(words.dropFirst()), in: folder.path)
    return "http://\(host):\(target)"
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
