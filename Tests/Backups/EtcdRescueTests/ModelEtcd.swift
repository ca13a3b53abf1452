import KeelsonPrimitives
import KeelsonSnapshotFile

/// An etcd behind clients that write as kube-apiserver does, with its files in memory.
struct ModelEtcd {
  struct Version {
    var value: Bytes
    var created: Int64
    var modified: Int64
    var number: Int64
    var lease: Int64
  }

  private struct Record {
    let revision: SubRevision
    let key: Bytes
    let version: Version?
  }

  private(set) var live: [Bytes: Version] = [:]
  /// The revisions on which each key's state depends: its last write, and the put before the end of a lease.
  private(set) var decisive: [Bytes: [Int64]] = [:]
  private(set) var revision: Int64 = 1
  private(set) var requests: [Bytes] = []
  private var records: [Record] = []
  private var compacted: Int64 = 0
  private var leases: Set<Int64> = []
  /// The revisions that each key has had, and that a client may still compare with.
  private var past: [Bytes: [Int64]] = [:]

  /// Makes one request. About a fifth fail, because they have read an old version.
  mutating func step(using random: inout SplitMix64) {
    let key = Bytes(
      "/other/\(["maps", "secrets"].randomElement(using: &random)!)/\(Int.random(in: 0..<25, using: &random))"
        .utf8)
    let value =
      Bytes("\(requests.count) ".utf8)
      + Bytes(repeating: 65, count: Int.random(in: 0..<600, using: &random))
    let isStale = Int.random(in: 0..<5, using: &random) == 0
    let read = isStale ? past[key]?.dropLast().last ?? 0 : live[key]?.modified ?? 0

    switch Int.random(in: 0..<40, using: &random) {
    case 0: grant(Int64(requests.count) + 1)
    case 1: leases.min().map { revoke($0) }
    case 2..<10 where read > 0: write(key, nil, expecting: read, lease: 0)
    default:
      let lease = Int.random(in: 0..<6, using: &random) == 0 ? leases.max() ?? 0 : 0
      write(key, value, expecting: read, lease: lease)
    }
  }

  mutating func compact(_ through: Int64) {
    compacted = through
    let newest = Dictionary(
      records.filter { $0.revision.main.rawValue <= through }.map { ($0.key, $0.revision) }
    ) { $1 }
    records.removeAll {
      $0.revision.main.rawValue <= through && ($0.version == nil || newest[$0.key] != $0.revision)
    }
  }

  // MARK: Requests

  private static func message(_ build: (inout ByteWriter) -> Void) -> Bytes {
    var writer = ByteWriter()
    build(&writer)
    return writer.bytes
  }

  private mutating func grant(_ lease: Int64) {
    leases.insert(lease)
    let body = Self.message {
      $0.appendVarintField(1, 60 as Int64)
      $0.appendVarintField(2, lease)
    }
    requests.append(Self.message { $0.appendBytesField(8, body) })
  }

  private mutating func revoke(_ lease: Int64) {
    leases.remove(lease)
    requests.append(
      Self.message { $0.appendBytesField(9, Self.message { $0.appendVarintField(1, lease) }) })
    let keys = live.filter { $0.value.lease == lease }.keys.sorted { isOrdered($0, before: $1) }
    revision += keys.isEmpty ? 0 : 1
    for (sub, key) in keys.enumerated() {
      store(key, nil, sub: sub)
    }
  }

  private mutating func write(_ key: Bytes, _ value: Bytes?, expecting read: Int64, lease: Int64) {
    let comparison = Self.message {
      $0.appendVarintField(2, 2 as Int64)
      $0.appendBytesField(3, key)
      $0.appendVarintField(6, read)
    }
    let operation = Self.message {
      $0.appendBytesField(1, key)
      $0.appendBytesField(2, value ?? [])
      $0.appendVarintField(3, lease)
    }
    let transaction = Self.message {
      $0.appendBytesField(1, comparison)
      $0.appendBytesField(2, Self.message { $0.appendBytesField(value == nil ? 3 : 2, operation) })
    }
    requests.append(Self.message { $0.appendBytesField(6, transaction) })

    guard read == live[key]?.modified ?? 0 else { return }
    revision += 1
    decisive[key] = []
    let version = value.map {
      Version(
        value: $0, created: live[key]?.created ?? revision, modified: revision,
        number: (live[key]?.number ?? 0) + 1, lease: lease)
    }
    store(key, version, sub: 0)
  }

  private mutating func store(_ key: Bytes, _ version: Version?, sub: Int) {
    live[key] = version
    decisive[key, default: []].append(revision)
    if version != nil {
      past[key, default: []].append(revision)
    }
    records.append(
      Record(
        revision: SubRevision(main: Revision(revision), sub: Int64(sub)), key: key, version: version
      ))
  }

  // MARK: Files

  /// - Parameter lacking: the number of last revisions that a stale page does not have.
  /// - Parameter index: the one that a stale page has.
  func database(lacking: Int64 = 0, index: Int? = nil) throws -> Bytes {
    var state = SnapshotState()
    state.consistentIndex = LogIndex(UInt64(index ?? requests.count))
    state.term = Term(2)
    state.compacted = Revision(compacted)
    state.members = [SnapshotMember(id: MemberID(1), name: "m", peerURLs: [])]
    state.leases = leases.map { SnapshotLease(id: LeaseID($0), timeToLive: 60) }

    let written = records.filter { $0.revision.main.rawValue <= revision - lacking }
    let stored = written.map { record in
      let pair = Self.message { writer in
        writer.appendBytesField(1, record.key)
        guard let version = record.version else { return }
        for (field, number) in [(2, version.created), (3, version.modified), (4, version.number)] {
          writer.appendVarintField(UInt64(field), number)
        }
        writer.appendBytesField(5, version.value)
        writer.appendVarintField(6, version.lease)
      }
      return SnapshotRecord(
        revision: record.revision, isTombstone: record.version == nil, stored: pair)
    }
    var sizes = stored.makeIterator()
    var contents = stored.makeIterator()
    var file: Bytes = []
    try SnapshotWriter(state: state) {
      sizes.next().map {
        SnapshotRecordSize(isTombstone: $0.isTombstone, storedCount: $0.stored.count)
      }
    } nextRecord: {
      contents.next()
    }.write { file += $0 }
    return file.dropLast(32)
  }

  /// Returns a file with the entries from an index on, and the zeros that etcd preallocates.
  func log(from first: Int) -> Bytes {
    var frames = ByteWriter()
    var checksum: UInt32 = 0
    func append(kind: UInt64, _ data: Bytes) {
      checksum = CRC32C.checksum(data, continuing: checksum)
      let record = Self.message {
        $0.appendVarintField(1, kind)
        $0.appendVarintField(2, UInt64(checksum))
        $0.appendBytesField(3, data)
      }
      let padding = -record.count & 7
      frames.appendLittleEndian(
        UInt64(record.count) | UInt64(padding == 0 ? 0 : 0x80 | padding) << 56)
      frames.append(record + Bytes(repeating: 0, count: padding))
    }

    append(kind: 1, Self.message { $0.appendVarintField(1, 1 as UInt64) })
    for index in first...requests.count {
      let entry = Self.message {
        $0.appendVarintField(2, 2 as UInt64)
        $0.appendVarintField(3, UInt64(index))
        $0.appendBytesField(4, requests[index - 1])
      }
      append(kind: 2, entry)
    }
    // A log that ends with a sector is taken to have lost its end.
    repeat {
      append(kind: 3, Self.message { $0.appendVarintField(3, UInt64(requests.count)) })
    } while frames.count % 512 == 0
    return frames.bytes + Bytes(repeating: 0, count: 4_096)
  }
}
