internal import HTTPTransport
internal import SwiftProtobuf

/// The responses of a server-streaming call. The call starts when iteration begins.
///
/// It is not retried: after an error, the caller decides where to resume. A consumer that stops reading applies
/// backpressure to the server.
public struct MessageStream<Element: Sendable>: AsyncSequence, Sendable {
  private let start: @Sendable () async throws(KeelsonError) -> Source

  init<Response: Message>(
    client: StoreClient, path: String, timeout: Timeout, request: some Message,
    _ transform: @escaping @Sendable (Response) -> Element
  ) {
    start = { () async throws(KeelsonError) in
      let deadline = Deadline(after: timeout.limit(client.configuration.requestTimeout))
      let (stream, slot) = try await client.open(
        path, first: request, closing: true, within: deadline)
      return Source(stream: stream, endpoint: slot.address.text) { bytes throws(CallStatus) in
        transform(try StoreClient.decoded(bytes))
      }
    }
  }

  /// Returns an iterator, whose first `next` starts the call.
  public func makeAsyncIterator() -> Iterator { Iterator(start: start) }

  /// An iterator over the responses.
  public struct Iterator: AsyncIteratorProtocol {
    let start: @Sendable () async throws(KeelsonError) -> Source
    var source: Source?
    var isDone = false

    init(start: @escaping @Sendable () async throws(KeelsonError) -> Source) { self.start = start }

    /// Returns the next message; nil at the end of the stream.
    public mutating func next() async throws(KeelsonError) -> Element? {
      if isDone { return nil }
      do throws(KeelsonError) {
        if source == nil { source = try await start() }
        if let element = try await source?.next() { return element }
        isDone = true
        return nil
      } catch {
        isDone = true
        throw error
      }
    }

    /// Returns the next message; nil at the end of the stream.
    public mutating func next(
      isolation actor: isolated (any Actor)?
    ) async throws(KeelsonError) -> Element? { try await next() }
  }

  /// A call in progress, which is cancelled on deinit.
  final class Source: Sendable {
    let stream: ClientStream
    let endpoint: String
    let decode: @Sendable ([UInt8]) throws(CallStatus) -> Element

    init(
      stream: ClientStream, endpoint: String,
      decode: @escaping @Sendable ([UInt8]) throws(CallStatus) -> Element
    ) {
      self.stream = stream
      self.endpoint = endpoint
      self.decode = decode
    }

    deinit { stream.cancel() }

    func next() async throws(KeelsonError) -> Element? {
      do throws(CallStatus) {
        guard let bytes = try await stream.receive() else { return nil }
        return try decode(bytes)
      } catch {
        if Task.isCancelled { throw .taskCancelled }
        throw KeelsonError(error, endpoint: endpoint)
      }
    }
  }
}
