import Foundation
import KeelsonProcessHarness

/// Slow, lost, damaged and rolled-back disks, within the assumptions of docs/internals/replication.md and ADR 15.
extension TortureRound {
  /// Delays or freezes the syncs of one member, through the following steps.
  func slowDisk() async throws -> Bool {
    guard let index = pick(model.running, favouring: await leader()) else { return false }
    _ = try speedUpDisk()
    let delay = TortureProfile.syncDelays.randomElement(using: &random)!
    let effect = delay == SlowDisks.forever ? "hang" : "take \(delay)"
    note("the syncs of \(name(index)) \(effect)")
    try disks.delay(cluster.nodes[index], by: delay)
    model.slowDisk = .init(index: index, delay: delay)

    // The member applies entries that its log lacks, and a leader may begin to hand over.
    try await sleep(upToMilliseconds: 3_000)
    if chance(30) {
      try kill(index)
      try start(index)
    }
    return true
  }

  func speedUpDisk() throws -> Bool {
    guard let index = model.slowDisk?.index else { return false }
    note("the syncs of \(name(index)) are fast again")
    try disks.restore(cluster.nodes[index])
    model.slowDisk = nil
    return true
  }

  /// Gives a minority new disks at the same time. It favours the oldest members, which include the founders. The same outage may
  /// take down another member, which keeps its disk.
  func wipe() async throws -> Bool {
    let order = chance(80) ? model.members : model.members.shuffled(using: &random)
    let count = !model.hasPreviousRelease && chance(85) ? 2 : 1
    var victims: [Int] = []
    for index in order where victims.count < count && model.toleratesLoss(of: victims + [index]) {
      victims.append(index)
    }
    if victims.isEmpty { return false }
    if count > 1, chance(50), let other = order.first(where: { !victims.contains($0) }),
      model.after({ $0[other].process = .down }).toleratesLoss(of: victims)
    {
      try kill(other)
    }
    for index in victims { try kill(index) }
    for index in victims { try erase(index) }
    try await restartAfterLoss(victims)
    return true
  }

  /// Deletes or truncates one file. The member stops gracefully first, because damage to the last writes before a crash is not
  /// detectable (ADR 3).
  func damage() async throws -> Bool {
    let candidates = model.running.filter { model[$0].hasServed && model.toleratesLoss(of: [$0]) }
    guard let index = pick(candidates) else { return false }
    try await stop(index)
    let root = cluster.nodes[index].dataDirectory + "/member/"
    let files = try FileManager.default.subpathsOfDirectory(atPath: root).sorted().compactMap {
      name -> (name: String, size: Int)? in
      let values = try URL(filePath: root + name).resourceValues(forKeys: [
        .isRegularFileKey, .fileSizeKey,
      ])
      // RocksDB never reads its text logs and option files.
      let isRead = !name.contains("/LOG") && !name.contains("/OPTIONS")
      return values.isRegularFile == true && isRead ? (name, values.fileSize ?? 0) : nil
    }
    let file = files.randomElement(using: &random)!
    if file.size == 0 || chance(50) {
      note("delete \(file.name) of \(name(index))")
      try FileManager.default.removeItem(atPath: root + file.name)
    } else {
      // Log segments are preallocated, so most of their length holds no data.
      let size = Int.random(in: 0..<file.size, using: &random) >> pick([0, 4, 8])!
      note("truncate \(file.name) of \(name(index)) from \(file.size) to \(size) bytes")
      guard truncate(root + file.name, size) == 0 else { throw HarnessError("errno \(errno)") }
    }
    model.loseDisk(of: index, as: .damaged)
    model[index].exitsSinceDamage = 0
    try await restartAfterLoss([index])
    return true
  }

  /// Copies the disk of a running member, as a snapshot of its virtual machine would.
  func saveImage() async throws -> Bool {
    // An image of a sole voter would elect itself.
    guard model.voters.count > 1, let index = pick(model.running.filter { model[$0].hasServed })
    else { return false }
    note("save an image of \(name(index))")
    let node = cluster.nodes[index]
    try await node.pause()
    try replace(image(of: index), with: node.dataDirectory)
    node.process?.signal(SIGCONT)
    model[index].hasImage = true
    model[index].imageWitnesses = model.hasPreviousRelease ? Set(model.members) : nil
    return true
  }

  /// Restores an image safely: the member starts while the leader and all other members run.
  func rollBack() async throws -> Bool {
    guard model.voters.count > 2, let index = pick(model.restorable)
    else { return false }
    try await repairAll()
    try kill(index)
    try await checkLiveness(of: model.running)
    note("roll back the disk of \(name(index))")
    try replace(cluster.nodes[index].dataDirectory, with: image(of: index))
    model.loseDisk(of: index, as: .rolledBack)
    try start(index)
    try await checkLiveness(of: model.members)
    return true
  }

  func erase(_ index: Int) throws {
    model.loseDisk(of: index, as: .empty)
    guard FileManager.default.fileExists(atPath: cluster.nodes[index].dataDirectory) else { return }
    note("wipe the disk of \(name(index))")
    try FileManager.default.removeItem(atPath: cluster.nodes[index].dataDirectory)
  }

  private func restartAfterLoss(_ victims: [Int]) async throws {
    for index in victims { try start(index) }
    guard model.foundersCouldBootstrap else { return }
    // No further fault may separate the founders from the members with data before they have recovered. Without a quorum, they
    // first get the time after which they would bootstrap.
    if !Set(victims).isSubset(of: model.quorum ?? []) { try await Task.sleep(for: .seconds(8)) }
    try await repairAll()
  }

  private func image(of index: Int) -> String { "\(folder.path)/\(name(index)).image" }

  private func replace(_ path: String, with source: String) throws {
    let files = FileManager.default
    if files.fileExists(atPath: path) { try files.removeItem(atPath: path) }
    try files.copyItem(atPath: source, toPath: path)
  }
}
