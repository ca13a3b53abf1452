import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Synchronization

/// A watch response that a test can inspect while it arrives.
final class OpenWatch: Sendable {
  private struct State {
    var received = Data()
    var hasEnded = false
  }

  private let state = Mutex(State())
  private let resumption = DispatchSemaphore(value: 0)

  /// Sends a request, and reads the response on a thread of its own.
  /// - Parameter marker: reading stops after this string has arrived, until `resume` is called.
  init(_ request: Data, port: Int, pausingAfter marker: String?) throws {
    let connection = try TestServer.connection(port: port)
    try connection.write(contentsOf: request)
    Thread.detachNewThread { self.receive(from: connection, pausingAfter: marker) }
  }

  private func receive(from connection: FileHandle, pausingAfter marker: String?) {
    var marker = marker.map { Data($0.utf8) }
    var buffer = [UInt8](repeating: 0, count: 65_536)
    while true {
      let count = recv(connection.fileDescriptor, &buffer, buffer.count, 0)
      if count < 0, errno == EINTR { continue }
      if count <= 0 { break }
      let part = Data(bytes: buffer, count: count)
      state.withLock { $0.received.append(part) }
      if let wanted = marker, state.withLock({ $0.received.range(of: wanted) != nil }) {
        marker = nil
        resumption.wait()
      }
    }
    state.withLock { $0.hasEnded = true }
  }

  /// Continues reading after the pause.
  func resume() { resumption.signal() }

  /// Waits for the status line and headers.
  func head() async throws -> Response {
    try await eventually("the head of a watch response") {
      try? Response(state.withLock { $0.received })
    }
  }

  /// Waits for an event that contains `marker`, and returns the body up to the end of that event.
  @discardableResult
  func text(through marker: String) async throws -> String {
    try await eventually("an event with \(marker)") { () throws -> String? in
      let current = state.withLock { $0 }
      let body = try Response(current.received).body
      if let found = body.range(of: Data(marker.utf8)),
        let end = body.range(of: Data([10]), in: found.upperBound..<body.endIndex)
      {
        return String(decoding: body[..<end.upperBound], as: UTF8.self)
      }
      guard current.hasEnded else { return nil }
      let last = String(decoding: body.suffix(2_000), as: UTF8.self)
      throw HarnessError("the watch ended without \(marker): \(last)")
    }
  }

  /// Waits until the server ends the watch, and returns the whole body.
  func textToEnd() async throws -> String {
    try await waitUntil("the end of a watch") { state.withLock { $0.hasEnded } }
    return try Response(state.withLock { $0.received }).text
  }
}
