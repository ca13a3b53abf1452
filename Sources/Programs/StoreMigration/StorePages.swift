package import KeelsonClient
internal import KeelsonPrimitives

package struct StorePage {
  /// The records, sorted by key.
  package var records: [KeyValue]
  /// The key range that the page covers completely.
  var keys: KeySelection

  var byteCount: Int { records.reduce(0) { $0 + $1.key.count + $1.value.count } }
}

/// Reads a store page by page, as of one revision: that of the first page.
package struct StorePages {
  private static let firstLimit: Int64 = 200
  private static let longest: Int64 = 10_000

  private let store: StoreClient
  private let bytes: Int
  private let end: Bytes
  private var next: Bytes?
  private var limit = Self.firstLimit
  /// The revision being read; zero before the first page.
  private(set) var revision = Revision.zero

  /// Creates a reader whose pages have a target size of `bytes`.
  package init(_ store: StoreClient, bytes: Int, keys: KeySelection = .all) {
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
