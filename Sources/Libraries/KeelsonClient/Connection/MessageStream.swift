internal import KeelsonHTTPTransport
internal import SwiftProtobuf

/// The responses of a server-streaming call. The call starts when iteration begins.
///
/// If a member refuses to start the call, the other endpoints are tried. After any other error, the
/// caller decides where to resume. A consumer that stops reading applies backpressure.
public struct MessageStream<Element: Sendable>: AsyncSequence, Sendable {
  /// Starts the call, and waits for its first message.
  typealias Start = @Sendable () async throws(KeelsonError) -> (Source, first: Element?)

  private let start: Start

  init<Response: Message>(
    client: StoreClient, path: String, timeout: Timeout, request: some Message,
    _ transform: @escaping @Sendable (Response) -> Element
  ) {
    start = { () async throws(KeelsonError) in
      let deadline = Deadline(after: timeout.limit(client.configuration.requestTimeout))
      var attemptsLeft = client.pool.count
      while true {
        attemptsLeft -= 1
        var opened: EndpointSlot?
        do throws(KeelsonError) {
          let (stream, slot) = try await client.open(
            path, first: request, closing: true, within: deadline)
          opened = slot
          let source = Source(stream: stream, endpoint: slot.address.text) {
            bytes throws(CallStatus) in transform(try StoreClient.decoded(bytes))
          }
          return (source, try await source.next())
        } catch {
          guard error.isRefusal, attemptsLeft > 0 else { throw error }
          if let opened { client.pool.reportFailure(of: opened) }
        }
      }
    }
  }

  /// Returns an iterator, whose first `next` starts the call.
  public func makeAsyncIterator() -> Iterator { Iterator(start: start) }

  /// An iterator over the responses.
  public struct Iterator: AsyncIteratorProtocol {
    let start: Start
    var source: Source?
    var isDone = false

    init(start: @escaping Start) { self.start = start }

    /// Returns the next message; nil at the end of the stream.
    public mutating func next() async throws(KeelsonError) -> Element? {
      if isDone { return nil }
      do throws(KeelsonError) {
        let element: Element?
        if let source {
          element = try await source.next()
        } else {
          let (started, first) = try await start()
          (source, element) = (started, first)
        }
        isDone = element == nil
        return element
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
