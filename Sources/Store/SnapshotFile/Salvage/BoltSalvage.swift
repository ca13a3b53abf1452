package import KeelsonPrimitives

/// Reads what is left of one of etcd's databases. No damage makes it throw.
package struct BoltSalvage {
  /// Where a record is in the file.
  package struct Place: Hashable, Sendable {
    let page: UInt64
    let element: UInt16
    /// Whether the page is a root page, in which the few records of a new store lie.
    var isInline = false
  }

  /// The database as of one of its transactions.
  package struct Tree {
    package fileprivate(set) var state = SnapshotState()
    /// Up to `state.compacted`, a compaction may still have been at work.
    package fileprivate(set) var finishedCompaction = Revision.zero
    /// Whether some users or roles cannot be read.
    package fileprivate(set) var lacksAccess = false
    fileprivate var records: Bytes = []
    fileprivate let root: UInt64
  }

  package enum Finding {
    case record(SnapshotRecord, Place)
    /// The records from a revision on, and before another, cannot be read. Nil is an open end.
    case damage(from: SubRevision?, before: SubRevision?, reason: String)
  }

  package let name: String
  /// The index after which it has applied other entries than its log has.
  var forkIndex = LogIndex(.max)
  private let access: any RandomAccess
  private let reader: BoltReader
  /// The root pages of the valid meta pages, newest first.
  private let roots: [UInt64]
  /// The pages that belong to a tree that has been read.
  private var isInTree: [Bool]

  private static let accessBuckets = [
    SnapshotBucket.auth, SnapshotBucket.authUsers, SnapshotBucket.authRoles,
  ]
  /// How often a search may read the file. Any free page can claim to be very long.
  private static let passesMax: Int64 = 4

  package init(_ file: any RandomAccess, named name: String) {
    self.name = name
    access = ForgivingAccess(base: file)
    let metas = ((try? BoltReader.metas(access)) ?? []).sorted { $0.transaction > $1.transaction }
    reader = BoltReader(salvaging: access, pageSize: metas.first?.pageSize ?? Bolt.pageSize)
    roots = metas.map(\.rootPage)
    isInTree = Array(repeating: false, count: Int(reader.pageCount))
  }

  package init(_ snapshot: SnapshotReader, named name: String) {
    self.init(snapshot.database.access, named: name)
  }

  package var hasMetaPage: Bool { !roots.isEmpty }

  /// Returns the trees of the last two transactions, newest first. bbolt overwrites no page of either.
  /// If both are lost, it returns the newest whose root page is still in the file.
  package func trees() -> [Tree] {
    let named = roots.compactMap(tree(at:))
    if !named.isEmpty { return named }

    var newest: Tree?
    forEachLeaf { page, elements in
      guard elements.first?.flags == Bolt.bucketElement, let found = tree(at: page.number) else {
        return
      }
      if found.state.consistentIndex >= newest?.state.consistentIndex ?? .zero {
        newest = found
      }
    }
    return newest.map { [$0] } ?? []
  }

  /// Passes the records of a tree, and its damage, in revision order.
  package mutating func forEachFinding(in tree: Tree, _ body: @escaping (Finding) -> Void) {
    var pages = exchange(&isInTree, with: [])
    var walk = BoltWalk(reader: reader, label: "key")
    walk.onPage = { page in
      for number in page.number...page.number + UInt64(page.overflow) {
        pages[Int(number)] = true
      }
    }
    walk.onDamage = { bounds, error in
      let ends = [bounds.first, bounds.end].map { $0.flatMap { decodeRevision($0.prefix(17)) } }
      body(.damage(from: ends[0], before: ends[1], reason: error.detail))
    }

    var last: SubRevision?
    var hasSkipped = false
    try? walk.visit(bucket: tree.records) { element in
      guard let (record, place) = Self.record(element, below: tree.root) else {
        hasSkipped = true
        return true
      }
      if exchange(&hasSkipped, with: false) {
        body(.damage(from: last, before: record.revision, reason: "a key is no revision"))
      }
      last = record.revision
      body(.record(record, place))
      return true
    }
    if hasSkipped {
      body(.damage(from: last, before: nil, reason: "a key is no revision"))
    }
    isInTree = pages
  }

  /// Passes the records of the pages that are in no tree that has been read: free pages, and those
  /// below a damaged one.
  package func forEachLooseRecord(_ body: (SnapshotRecord, Place) -> Void) {
    forEachLeaf { _, elements in
      for case let (record, place)? in elements.map({ Self.record($0, below: 0) }) {
        body(record, place)
      }
    }
  }

  /// Reads records again. It is fastest in revision order.
  package struct Cursor {
    fileprivate let reader: BoltReader
    fileprivate var page: (number: UInt64, elements: [BoltPage.Element])?

    /// Returns the encoded `mvccpb.KeyValue`.
    package mutating func stored(at place: Place) throws -> Bytes {
      if page?.number != place.page {
        page = (place.page, try elements(at: place))
      }
      guard let elements = page?.elements, Int(place.element) < elements.count else {
        throw SnapshotError.failed(detail: "page \(place.page) has changed while it was read")
      }
      return elements[Int(place.element)].value
    }

    private func elements(at place: Place) throws -> [BoltPage.Element] {
      guard place.isInline else { return try reader.page(place.page).elements() }
      var elements: [BoltPage.Element] = []
      try reader.forEachBucket(below: place.page) { name, value in
        guard name == SnapshotBucket.key else { return true }
        var walk = BoltWalk(reader: reader, label: "key")
        try walk.visit(bucket: value) {
          elements.append($0)
          return true
        }
        return false
      }
      return elements
    }
  }

  package var cursor: Cursor { Cursor(reader: reader) }

  private static func record(_ element: BoltPage.Element, below root: UInt64) -> (
    SnapshotRecord, Place
  )? {
    guard element.flags == 0,
      let record = try? SnapshotRecord(key: element.key, value: element.value)
    else { return nil }
    let isInline = element.page == 0
    return (
      record,
      Place(page: isInline ? root : element.page, element: element.index, isInline: isInline)
    )
  }

  private func forEachLeaf(_ body: (BoltPage, [BoltPage.Element]) -> Void) {
    var pagesLeft = Self.passesMax * Int64(reader.pageCount)
    for number in isInTree.indices.dropFirst(2) where !isInTree[number] && pagesLeft > 0 {
      guard let page = try? reader.page(UInt64(number)) else { continue }
      pagesLeft -= Int64(page.overflow)
      if page.isLeaf, let elements = try? page.elements() {
        body(page, elements)
      }
    }
  }

  /// Returns nil unless the records and the position in the log can be found.
  private func tree(at root: UInt64) -> Tree? {
    var tree = Tree(root: root)
    var lacksPosition = true
    do {
      try reader.forEachBucket(below: root) { name, value in
        if name == SnapshotBucket.key {
          tree.records = value
        } else if !read(bucket: name, value, into: &tree) {
          if name == SnapshotBucket.meta { return false }
          tree.lacksAccess = tree.lacksAccess || Self.accessBuckets.contains(name)
        } else if name == SnapshotBucket.meta {
          lacksPosition = false
        }
        return true
      }
    } catch { return nil }
    tree.state.consistentIndex = min(tree.state.consistentIndex, forkIndex)
    return tree.records.isEmpty || lacksPosition ? nil : tree
  }

  /// Returns whether the whole bucket could be read.
  private func read(bucket name: Bytes, _ value: Bytes, into tree: inout Tree) -> Bool {
    var isWhole = true
    var walk = BoltWalk(reader: reader, label: "")
    walk.onDamage = { _, _ in isWhole = false }
    try? walk.visit(bucket: value) { element in
      do throws(SnapshotError) {
        try tree.state.take(bucket: name, key: element.key, value: element.value)
      } catch {
        isWhole = false
      }
      if element.key.elementsEqual("finishedCompactRev".utf8), name == SnapshotBucket.meta {
        tree.finishedCompaction = decodeRevision(element.value[...])?.main ?? .zero
      }
      return true
    }
    return isWhole
  }
}

/// A file whose bad sectors read as zeros.
struct ForgivingAccess: RandomAccess {
  let base: any RandomAccess

  private static let blockBytes = 4_096

  var byteCount: Int64 { base.byteCount }

  func read(at offset: Int64, count: Int) throws(SnapshotError) -> Bytes {
    do { return try base.read(at: offset, count: count) } catch {
      guard case .failed = error else { throw error }
    }
    var bytes: Bytes = []
    while bytes.count < count {
      let start = offset + Int64(bytes.count)
      let length = min(count - bytes.count, Self.blockBytes - Int(start % Int64(Self.blockBytes)))
      bytes += (try? base.read(at: start, count: length)) ?? Bytes(repeating: 0, count: length)
    }
    return bytes
  }
}

extension SnapshotError {
  /// The description, without the word for its kind.
  var detail: String { if case .corrupt(let detail) = self { detail } else { description } }
}
