internal import APIMachinery
internal import KubernetesRuntime
internal import MVCC
internal import Primitives

/// Supplies the records of a list in batches.
enum ListSource: Sendable {
  /// The store at one revision. The second value decrypts the records, if their resource may be encrypted.
  case store(RangeCursor, DecryptingStore?)
  /// The candidates from an index, in key order. Some may not exist at the revision.
  case keys(ArraySlice<Bytes>, RetainedRead, DecryptingStore)
  /// The ranges of a filtered list, in key order.
  case ranges(ArraySlice<KeyRange>, RetainedRead, DecryptingStore)
  /// Records that were already read, and the revision that the list reports.
  case records(ArraySlice<Record>, at: Revision)

  var revision: Revision {
    switch self {
    case .store(let cursor, _): cursor.revision
    case .keys(_, let read, _), .ranges(_, let read, _): read.revision
    case .records(_, let revision): revision
    }
  }

  /// Returns the next batch of records. `isContinuation` is whether the request has a continue token.
  mutating func next(isContinuation: Bool) throws(APIError) -> RecordSource.Batch {
    switch self {
    case .store(var cursor, let store):
      let batch = try cursor.next(isContinuation: isContinuation)
      self = .store(cursor, store)
      return (try store?.decrypted(batch.records) ?? batch.records, batch.summary != nil)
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
      var records: [Record] = []
      var byteCount = 0
      while records.count < ChunkLimits.records, byteCount < ChunkLimits.bytes,
        let keys = ranges.popFirst()
      {
        do throws(StoreError) {
          let part = try read.records(
            in: keys, maxRecords: ChunkLimits.records - records.count,
            maxBytes: ChunkLimits.bytes - byteCount)
          if let rest = part.rest { ranges.insert(rest, at: ranges.startIndex) }
          records += part.records
          byteCount = part.records.reduce(byteCount) { $0 + $1.byteCount }
        } catch { throw APIError(reading: error, isContinuation: isContinuation) }
      }
      self = .ranges(ranges, read, store)
      return (try store.decrypted(records), ranges.isEmpty)
    case .records(let records, let revision):
      let rest = records.dropFirst(ChunkLimits.records)
      self = .records(rest, at: revision)
      return (Array(records.prefix(ChunkLimits.records)), rest.isEmpty)
    }
  }
}

extension RangeCursor {
  /// Reads the next batch of records.
  /// - Parameter isContinuation: whether the request has a continue token.
  mutating func next(isContinuation: Bool = false) throws(APIError) -> Chunk {
    do throws(StoreError) {
      return try read(maxRecords: ChunkLimits.records, maxBytes: ChunkLimits.bytes)
    } catch {
      throw APIError(reading: error, isContinuation: isContinuation)
    }
  }
}
