package import KeelsonPrimitives
internal import NIOCore
internal import Synchronization

/// The body of a response, for one reader. The connection is only read while that reader waits.
package final class HTTP1ResponseBody: Sendable {
  private struct State {
    var channel: (any Channel)?
    var bytes: Bytes = []
    var reader: CheckedContinuation<Bytes?, Never>?
    var isClosed = false
  }

  private let state = Mutex(State())

  package init() {}

  /// Returns the next bytes, or nil at the end. Cancelling the task closes the connection.
  package func next() async -> Bytes? {
    await withTaskCancellationHandler {
      await withCheckedContinuation { reader in
        let channel = update { state in
          state.reader = reader
          return state.bytes.isEmpty ? state.channel : nil
        }
        _ = channel?.setOption(.autoRead, value: true)
      }
    } onCancel: {
      close()
    }
  }

  package func close() {
    let channel = update { state in
      state.isClosed = true
      return state.channel.take()
    }
    channel?.close(promise: nil)
  }

  func attach(to channel: any Channel) {
    update { $0.channel = channel }
    if update({ $0.isClosed }) { close() }
  }

  func deliver(_ bytes: ByteBuffer, from channel: any Channel) {
    if bytes.readableBytes == 0 { return }
    try? channel.syncOptions?.setOption(.autoRead, value: false)
    update { $0.bytes += bytes.readableBytesView }
  }

  /// Changes the state, and then resumes the reader if it has something to get.
  private func update<Result: Sendable>(_ change: (inout State) -> Result) -> Result {
    let (result, reader, bytes) = state.withLock { state in
      let result = change(&state)
      let reader = state.isClosed || !state.bytes.isEmpty ? state.reader.take() : nil
      return (result, reader, reader == nil ? [] : exchange(&state.bytes, with: []))
    }
    reader?.resume(returning: bytes.isEmpty ? nil : bytes)
    return result
  }
}
