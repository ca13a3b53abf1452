package import KeelsonAPIMachinery
internal import KeelsonKubernetesRuntime
package import KeelsonMVCC
package import KeelsonMember
package import KeelsonPrimitives
package import KeelsonRequests

/// Converts stored custom resources to the API version that a client reads, through the CRD's conversion webhook.
///
/// No thread blocks on the webhook.
package struct RecordConverter: Sendable {
  /// Receives the converted records. Called once, on any thread.
  package typealias Completion = @Sendable (Result<[Record], APIError>) -> Void

  package let conversion: RecordConversion
  package let readers: ReaderPool
  /// Without a client, objects stay in the version in which they are stored.
  private let webhooks: WebhookClient?
  private let cache: ConvertedRecordCache

  package init(
    conversion: RecordConversion, readers: ReaderPool, webhooks: WebhookClient?,
    cache: ConvertedRecordCache
  ) {
    self.conversion = conversion
    self.readers = readers
    self.webhooks = webhooks
    self.cache = cache
  }

  /// The cache key of this conversion. It differs between conversions that may yield different objects.
  package var identity: ByteString { conversion.identity }

  /// Whether the storage version differs from the requested one, so that most objects need the webhook.
  package var expectsWebhook: Bool { conversion.expectsWebhook }

  /// Returns whether conversion changes a value. Cheap enough for an event loop.
  package func changes(_ value: Bytes) -> Bool { conversion.changes(value) }

  package func needsWebhook(_ value: Bytes) -> Bool { conversion.needsWebhook(value) }

  /// Converts the records of a get or a list, unless they are cached. May block on disk I/O.
  package func read(_ records: [Record], completion: @escaping Completion) {
    cache.convert(records, by: self) { outcome in
      guard case .failure(.tooManyRequests) = outcome else { return completion(outcome) }
      // A call that was shared with another request may have failed on that request's objects.
      let isAccepted = readers.submit(in: .stream) { convert(records, completion: completion) }
      if !isAccepted { completion(outcome) }
    }
  }

  /// Converts records without the cache. May block on disk I/O.
  /// - Parameter isWanted: checked between webhook calls. Returning false cancels the conversion.
  package func convert(
    _ records: [Record], while isWanted: @escaping @Sendable () -> Bool = { true },
    completion: @escaping Completion
  ) {
    convert(records.map(\.value), while: isWanted) { outcome in
      completion(
        outcome.map { values in
          zip(records, values).map { record, value in
            value.map { record.replacing(key: record.key, value: $0) } ?? record
          }
        })
    }
  }

  /// Converts values in batches. May block on disk I/O.
  /// - Parameter completion: called once, on any thread, with each value's replacement, or nil if it is unchanged.
  private func convert(
    _ values: [Bytes], behind done: [Bytes?] = [],
    while isWanted: @escaping @Sendable () -> Bool = { true },
    completion: @escaping @Sendable (Result<[Bytes?], APIError>) -> Void
  ) {
    var (count, byteCount) = (0, 0)
    while count < min(values.count, ChunkLimits.records), byteCount < ChunkLimits.bytes {
      byteCount += values[count].count
      count += 1
    }
    let rest = Array(values.dropFirst(count))
    let resume: @Sendable ([Bytes?]) -> Void = { converted in
      let done = done + converted
      if rest.isEmpty { return completion(.success(done)) }
      let isAccepted =
        isWanted()
        && readers.submit(in: .stream) {
          convert(rest, behind: done, while: isWanted, completion: completion)
        }
      if !isAccepted { completion(.failure(.tooManyRequests)) }
    }
    do throws(APIError) {
      let batch = try conversion.batch(Array(values.prefix(count)), at: .now)
      guard let call = batch.call, let webhooks else { return resume(batch.replacements) }
      let share = webhooks.share()
      try webhooks.invoke(
        call, seconds: Double(ObjectLimits.conversionSeconds), holding: share
      ) { outcome in
        do throws(APIError) { resume(try batch.replacements(with: outcome.get())) } catch {
          completion(.failure(error))
        }
      }
    } catch { completion(.failure(error)) }
  }
}
