internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// The records of all databases, merged by revision, and the revisions that each has shown.
///
/// A record never changes. It is either in a tree, or a compaction has removed it because its key was
/// written again. So a tree says of each revision that it can show whether that version was still alive.
final class StoredVersions {
  /// What one tree has shown.
  struct Tree {
    /// The position of its directory among those given; nil for an older snapshot.
    let member: Int?
    let salvaged: BoltSalvage.Tree
    /// Its last revision; nil if the end of the tree is damaged.
    var revision: Int64?
    /// The revisions of which it has all records that the compaction has left.
    var shown = RangeSet<Int64>()

    var compacted: Int64 { salvaged.state.compacted.rawValue }
  }

  /// The newest record of a key, in one of its forms. Several forms mean that bits have flipped.
  struct Copy {
    let revision: Int64
    /// Nil for a deletion.
    let version: KeyVersion?
    /// The trees that have it, as bits. None has a loose record.
    var trees: UInt64
    /// The version that it has replaced, if that has been read.
    var former: (revision: Int64, lease: LeaseID)?
  }

  private(set) var databases: [BoltSalvage] = []
  private(set) var trees: [Tree] = []
  private(set) var newest: [Bytes: Copy] = [:]
  /// The other forms of the records in `newest`.
  private(set) var rivals: [Bytes: [Copy]] = [:]
  private(set) var damage: [String] = []
  /// The highest revision of any record.
  private(set) var highest: Int64 = 1
  private(set) var hasTooManyKeys = false
  private var undated: Int?

  /// Reads the newest tree of a database and, if that is damaged, the one before.
  func add(_ database: BoltSalvage, of member: Int?) {
    var database = database
    let found = database.trees()
    if found.isEmpty {
      damage.append("\(database.name) has no readable root page")
    } else if !database.hasMetaPage {
      damage.append("\(database.name) has no intact meta page")
    }
    for salvaged in found {
      var reading = TreeReading(salvaged)
      database.forEachFinding(in: salvaged) { [self] finding in
        guard let (record, pair, place) = reading.take(finding) else { return }
        add(record, pair, at: .page(database: UInt8(databases.count), place), to: 1 << trees.count)
      }
      reading.finish()

      if !reading.isTrusted {
        forget(1 << trees.count)
      }
      trees.append(
        Tree(member: member, salvaged: salvaged, revision: reading.revision, shown: reading.shown))
      damage += reading.damage.map { "\(database.name): \($0)" }.filter { !damage.contains($0) }
      if reading.damage.isEmpty { break }
    }
    databases.append(database)
  }

  /// Takes a database of which it is unknown whether it has the same history. All its records are loose.
  func addUndated(_ database: BoltSalvage) {
    undated = databases.count
    databases.append(database)
  }

  func isUndated(_ version: KeyVersion) -> Bool {
    if case .page(let database, _) = version.place { Int(database) == undated } else { false }
  }

  /// Adds the records of free pages, and of those that damage has cut off from their tree.
  func addLooseRecords(through last: Int64) {
    for (number, database) in databases.enumerated() {
      database.forEachLooseRecord { record, place in
        let revision = record.revision.main.rawValue
        guard revision <= last, let pair = StoredPair(record), !isRefuted(revision, of: pair.key)
        else { return }
        add(record, pair, at: .page(database: UInt8(number), place), to: 0)
      }
    }
  }

  /// Makes the records of a tree loose ones.
  private func forget(_ tree: UInt64) {
    for index in newest.values.indices {
      newest.values[index].trees &= ~tree
    }
    rivals = rivals.mapValues { copies in
      copies.map { Copy(revision: $0.revision, version: $0.version, trees: $0.trees & ~tree) }
    }
  }

  /// Whether a tree rules out that a key has a newer record than those that are known.
  private func isRefuted(_ revision: Int64, of key: Bytes) -> Bool {
    let known = newest[key]
    if revision <= known?.revision ?? 0 { return false }
    return trees.indices.contains { number in
      let tree = trees[number]
      let hasOlderVersion = (known?.trees ?? 0) & 1 << number != 0
      return revision > tree.compacted ? tree.shown.contains(revision) : hasOlderVersion
    }
  }

  private func add(
    _ record: SnapshotRecord, _ pair: StoredPair, at place: KeyVersion.Place, to tree: UInt64
  ) {
    let revision = record.revision.main.rawValue
    highest = max(highest, revision)
    let known = newest[pair.key]
    if revision < known?.revision ?? 0 { return }
    guard known != nil || newest.count < RescueLimits.rescuedKeys else {
      hasTooManyKeys = true
      return
    }

    let version = KeyVersion(
      place: place, value: .init(pair.value), lease: pair.lease, created: pair.created,
      modified: revision, number: pair.number)
    let copy = Copy(
      revision: revision, version: record.isTombstone ? nil : version, trees: tree,
      former: known?.version.map { ($0.modified, $0.lease) })
    guard let known, known.revision == revision else {
      newest[pair.key] = copy
      rivals[pair.key] = nil
      return
    }

    if known.equals(copy) {
      newest[pair.key]?.trees |= tree
    } else if let index = rivals[pair.key]?.firstIndex(where: copy.equals) {
      rivals[pair.key]?[index].trees |= tree
    } else if rivals[pair.key, default: []].count < RescueLimits.rescuedMembers {
      rivals[pair.key, default: []].append(copy)
    }
  }
}

extension StoredVersions.Copy {
  fileprivate func equals(_ other: Self) -> Bool {
    guard let version, let rival = other.version else {
      return version == nil && other.version == nil
    }
    return version.hasContent(of: rival)
  }
}
