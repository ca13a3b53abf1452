package import KeelsonClient
package import KeelsonPrimitives

package struct StorePage {
  /// The records, sorted by key.
  package var records: [KeyValue]
  /// The key range that the page covers completely.
  var keys: KeySelection

  var byteCount: Int { records.reduce(0) { $0 + $1.key.count + $1.value.count } }

  /// Returns the operations that make a store equal to the page within the page's key range.
  package func differences(in store: StoreClient, keepingLeases: Bool = false) async throws
    -> [Operation]
  {
    var wanted: [Bytes: PutRequest] = [:]
    for record in records {
      wanted[record.key] = record.copy(keepingLease: keepingLeases)
    }
    var changes: [Operation] = []
    var pages = StorePages(store, bytes: Migration.pageBytes, keys: keys)
    while let found = try await pages.next() {
      for record in found.records {
        guard let put = wanted.removeValue(forKey: record.key) else {
          changes.append(.delete(DeleteRequest(.key(record.key))))
          continue
        }
        // A lease from an earlier cut-over would delete the key, although the source still has it.
        if put != record.copy(keepingLease: true) {
          changes.append(.put(put))
        }
      }
    }
    return changes + records.compactMap { wanted[$0.key].map(Operation.put) }
  }
}

extension KeyValue {
  /// Returns the request that writes the record to another store.
  func copy(keepingLease: Bool) -> PutRequest {
    PutRequest(key, value, lease: keepingLease ? lease : .none)
  }
}

/// Reads a store page by page, as of one revision: by default, that of the first page.
package struct StorePages {
  private static let firstLimit: Int64 = 200
  private static let longest: Int64 = 10_000

  private let store: StoreClient
  private let bytes: Int
  private let end: Bytes
  private var next: Bytes?
  private var limit = Self.firstLimit
  /// The revision being read; zero before the first page.
  package private(set) var revision: Revision

  /// Creates a reader whose pages have a target size of `bytes`.
  package init(
    _ store: StoreClient, bytes: Int, keys: KeySelection = .all, revision: Revision = .zero
  ) {
    self.revision = revision
    self.store = store
    self.bytes = bytes
    next = keys.key
    end = keys.rangeEnd
  }

  /// Returns the next page; nil after the last. An empty store has one page, without records.
  package mutating func next() async throws(KeelsonError) -> StorePage? {
    guard let first = next else { return nil }
    var request = RangeRequest(KeySelection(key: first, rangeEnd: end), revision: revision)
    request.limit = limit
    let response = try await store.range(request)
    if revision == .zero { revision = response.header.revision }
    var page = StorePage(records: response.records, keys: request.keys)
    if response.hasMore, let last = page.records.last {
      // Continue at the successor of the last key.
      next = last.key + [0]
      page.keys.rangeEnd = last.key + [0]
    } else {
      next = nil
    }
    let average = max(1, page.byteCount / max(1, page.records.count))
    limit = min(Self.longest, max(1, Int64(bytes / average)))
    return page
  }
}
