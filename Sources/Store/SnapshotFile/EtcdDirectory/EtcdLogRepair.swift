internal import KeelsonPrimitives

/// At its start, etcd cuts its last log file at the first record that looks torn, keeps the original as
/// `NAME.broken`, and goes on. It does so for a hole or a shrunken file too, and then forgets writes.
struct EtcdLogRepair {
  let original: EtcdLogFile
  /// Whether the original has more damage than an unfinished last write.
  let hasDroppedEntries: Bool

  init(of file: EtcdLogFile, reading wrap: (FileAccess) -> any RandomAccess = { $0 })
    throws(SnapshotError)
  {
    let name = file.name + ".broken"
    original = EtcdLogFile(
      name: name, sequence: file.sequence, firstIndex: file.firstIndex,
      access: wrap(try FileAccess(path: name)))

    var checksum: UInt32 = 0
    var hasHole = false
    let ending = try original.scan(&checksum) { if case .hole = $0 { hasHole = true } }
    switch ending {
    case .whole(let end), .torn(let end, _):
      hasDroppedEntries = try original.isCutOff(at: end) || hasHole
    case .damaged: hasDroppedEntries = true
    }
  }
}
