import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonSimulation
import KeelsonStorage

extension SimulatedMember {
  /// Gives a stopped member an empty disk. At its next start it bootstraps or joins the cluster.
  func replaceDisk(_ cluster: ClusterState, joins: Bool) {
    disk.inject(nil)
    disk.setCapacity(.max)
    disk.restore(SimulatedDisk().image())
    engines.restore([])
    images = (nil, nil)
    self.cluster = cluster
    self.joins = joins
  }

  /// Whether there is a disk image from the member's last shutdown.
  var hasOlderImage: Bool { images.now != nil }

  /// Rolls a stopped member's disk back to its state before the member's last run. Returns false if there is no disk
  /// image.
  func setBack() -> Bool {
    guard let image = images.before else { return false }
    disk.restore(image.disk)
    engines.restore(image.engines)
    images = (nil, nil)
    appliedChange = nil
    health = .setBack
    return true
  }

  /// Makes a sector of the log unreadable. Returns false if there is no log.
  func loseSector(_ entropy: SeededEntropy) -> Bool {
    let files = ((try? disk.list(directory.logPath)) ?? []).filter { $0.hasSuffix(".wal") }
    guard !files.isEmpty else { return false }
    let path = "\(directory.logPath)/\(files[Int(entropy.next(below: UInt64(files.count)))])"
    guard let content = disk.content(of: path), !content.isEmpty else { return false }
    let sector = Int(entropy.next(below: UInt64((content.count + 511) / 512)))
    disk.setUnreadable(sector * 512..<min(content.count, (sector + 1) * 512), of: path)
    return true
  }
}
