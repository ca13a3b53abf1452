internal import KeelsonAPIMachinery
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonPrimitives

/// Supplies the records of a list in batches.
enum ListSource: Sendable {
  /// The candidates from an index, in key order. Some may not exist at the revision.
  case keys(ArraySlice<Bytes>, RetainedRead, DecryptingStore)
  /// Ranges in key order. The last value decrypts and defaults the records, if they may need it.
  case ranges(ArraySlice<KeyRange>, RetainedRead, DecryptingStore?)
  /// Records that were already read, and the revision that the list reports.
  case records(ArraySlice<Record>, at: Revision)

  var revision: Revision {
    switch self {
    case .keys(_, let read, _), .ranges(_, let read, _): read.revision
    case .records(_, let revision): revision
    }
  }

  /// Returns the next batch of records. `isContinuation` is whether the request has a continue token.
  /// - Parameter isSkimmed: whether only a small part of most records is read.
  mutating func next(isContinuation: Bool, isSkimmed: Bool) throws(APIError) -> RecordSource.Batch {
    switch self {
    case .keys(var keys, let read, let store):
      var records: [Record] = []
      var byteCount = 0
      while records.count < ChunkLimits.records, byteCount < ChunkLimits.bytes,
        let key = keys.popFirst()
      {
        do throws(StoreError) {
          guard let record = try read.record(key) else { continue }
          records.append(record)
          byteCount += record.byteCount
        } catch { throw APIError(reading: error, isContinuation: isContinuation) }
      }
      self = .keys(keys, read, store)
      return (try store.decrypted(records), keys.isEmpty)
    case .ranges(var ranges, let read, let store):
      let isEncrypted = ranges.first.flatMap { store?.covering($0.key) } != nil
      let maxBytes = isSkimmed && !isEncrypted ? ChunkLimits.skimmedBytes : ChunkLimits.bytes
      var records: [Record] = []
      var byteCount = 0
      while records.count < ChunkLimits.records, byteCount < ChunkLimits.bytes,
        let keys = ranges.popFirst()
      {
        do throws(StoreError) {
          let part = try read.records(
            in: keys, maxRecords: ChunkLimits.records - records.count,
            maxBytes: maxBytes - byteCount, maxLoadedBytes: ChunkLimits.bytes - byteCount)
          if let rest = part.rest { ranges.insert(rest, at: ranges.startIndex) }
          records += part.records
          byteCount = part.records.reduce(byteCount) { $0 + $1.byteCount }
        } catch { throw APIError(reading: error, isContinuation: isContinuation) }
      }
      self = .ranges(ranges, read, store)
      return (try store?.decrypted(records) ?? records, ranges.isEmpty)
    case .records(let records, let revision):
      var (count, byteCount) = (0, 0)
      for record in records.prefix(ChunkLimits.records) where byteCount < ChunkLimits.bytes {
        count += 1
        byteCount += record.byteCount
      }
      let rest = records.dropFirst(count)
      self = .records(rest, at: revision)
      return (Array(records.prefix(count)), rest.isEmpty)
    }
  }
}
