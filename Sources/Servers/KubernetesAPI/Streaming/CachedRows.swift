internal import KeelsonAPIMachinery
internal import KeelsonEncoding
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Supplies the rows of one table, and encodes only those that no recent list has encoded.
struct CachedRows: Sendable {
  private let cache: ListCache<TableRow>
  private let writer: ResponseEncoder
  private let variant: Int

  /// Returns nil if the response has no rows that are worth caching.
  init?(_ cache: ListCache<TableRow>, _ writer: ResponseEncoder) {
    guard let variant = writer.rowVariant else { return nil }
    self.cache = cache
    self.writer = writer
    self.variant = variant
  }

  /// - Parameter record: a record of the store, which no webhook has converted.
  func row(of record: Record) throws(APIError) -> TableRow {
    let key = ListCache<TableRow>.Key(record.revision, variant: variant)
    if let cached = cache[key] { return cached }

    let row = try writer.row(of: StoredRecord(record, for: writer))
    if row.isReusable {
      cache.insert(row, byteCount: row.byteCount, for: key)
    }
    return row
  }
}
