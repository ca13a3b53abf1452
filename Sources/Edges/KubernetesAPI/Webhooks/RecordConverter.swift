internal import APIMachinery
internal import MVCC
internal import Primitives
internal import Requests

/// Has what is stored brought into the version that a client reads, where a webhook does that.
///
/// No thread waits for it: it takes as long as it takes, and holds up nobody else.
struct RecordConverter: Sendable {
  /// Called once, on any thread.
  typealias Completion = @Sendable (Result<[Record], APIError>) -> Void

  let conversion: RecordConversion
  let readers: ReaderScheduler
  let webhooks: WebhookClient

  /// What tells conversions apart that may lead to different objects.
  var identity: String { conversion.identity }

  /// Whether objects usually lie in the store in another version, so that a webhook has to be asked.
  var expectsWebhook: Bool { conversion.expectsWebhook }

  /// Whether a value is another one afterwards. Cheap enough for an event loop.
  func changes(_ value: Bytes) -> Bool { conversion.changes(value) }

  /// Whether a webhook has to be asked about a value.
  func needsWebhook(_ value: Bytes) -> Bool { conversion.needsWebhook(value) }

  /// Converts records. To be called where the engine may be waited for.
  /// - Parameter isWanted: whether somebody still waits for them; asked between calls of the webhook.
  func convert(
    _ records: [Record], while isWanted: @escaping @Sendable () -> Bool = { true },
    completion: @escaping Completion
  ) {
    convert(records.map(\.value), while: isWanted) { outcome in
      completion(
        outcome.map { values in
          zip(records, values).map { $1.map($0.replacing) ?? $0 }
        })
    }
  }

  /// Converts values, as many at once as are read at once. To be called where the engine may be waited for.
  /// - Parameter completion: called once, on any thread, with what takes the place of each; nil: it stays as it is.
  func convert(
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
        && readers.run(in: .stream) {
          convert(rest, behind: done, while: isWanted, completion: completion)
        }
      if !isAccepted { completion(.failure(.tooManyRequests)) }
    }
    do throws(APIError) {
      let batch = try conversion.batch(Array(values.prefix(count)), at: .now)
      guard let call = batch.call else { return resume(batch.replacements) }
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

extension Record {
  /// The same version of the key with another value.
  fileprivate func replacing(value: Bytes) -> Record {
    Record.make(
      revision: revision, createRevision: createRevision, version: version, lease: lease, key: key,
      value: value, previous: nil)
  }
}
