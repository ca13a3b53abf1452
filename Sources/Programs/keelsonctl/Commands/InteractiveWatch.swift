internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonPrimitives
internal import Synchronization

/// Starts watches from lines on standard input.
struct InteractiveWatch {
  let session: Session

  /// Runs until the end of standard input, and then throws, because watches never finish by themselves.
  func run() async throws {
    let watches = Mutex<[KeelsonClient.Watch]>([])
    await withThrowingTaskGroup(of: Void.self) { group in
      defer { group.cancelAll() }
      for await line in Self.lines() {
        let words: [String]
        do throws(Failure) {
          words = try QuotedText.words(line.get()).map(ArgumentText.text)
        } catch {
          Output.writeError(error.message + "\n")
          continue
        }
        switch words.first {
        case nil: continue
        case "progress":
          for watch in watches.withLock({ $0 }) { await watch.requestProgress() }
        case "watch":
          guard let (watch, printer) = begin(Array(words.dropFirst())) else { continue }
          watches.withLock { $0.append(watch) }
          group.addTask { try await printer.follow(watch) }
        case let other?:
          Output.writeError("Invalid command \(other) (only support watch)\n")
        }
      }
    }
    throw Failure(.invalidInput, "error reading watch request line: EOF")
  }

  /// Reads standard input on a separate thread, so that the watches keep running.
  private static func lines() -> AsyncStream<Result<Bytes, Failure>> {
    AsyncStream { continuation in
      detachThread {
        var lines = Input.Lines()
        while true {
          do throws(Failure) {
            guard let line = try lines.next() else { break }
            continuation.yield(.success(line))
          } catch {
            continuation.yield(.failure(error))
            break
          }
        }
        continuation.finish()
      }
    }
  }

  private func begin(_ words: [String]) -> (KeelsonClient.Watch, WatchPrinter)? {
    do {
      let arguments = try WatchArguments.parse(words, of: "watch")
      guard arguments.key != nil else {
        Output.writeError("Invalid command watch (command type or key is not provided)\n")
        return nil
      }
      return (
        session.client.watch(try arguments.request()),
        WatchPrinter(session: session, command: arguments.command)
      )
    } catch {
      Output.writeError("Invalid command watch (\(Failure(error).message))\n")
      return nil
    }
  }
}
