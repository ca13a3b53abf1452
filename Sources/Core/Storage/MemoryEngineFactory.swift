public import Engine
public import Environment
internal import Primitives
internal import Synchronization

/// Engines in memory that lie in directories of a file system: for tests and for simulation.
///
/// A file in each directory says which engine it is. So the engine goes where its directory goes, and is lost with it.
/// What an engine had not flushed when it was closed is gone when it is opened again.
public final class MemoryEngineFactory: EngineFactory {
  private static let fileName = "engine-number"

  private let files: any FileSystem
  /// The last opening of each engine, by its number.
  private let engines = Mutex<[MemoryEngine]>([])

  /// Engines on a file system.
  public init(on files: any FileSystem) { self.files = files }

  public func create(_ path: String) throws(EngineError) -> any Engine {
    do throws(FileError) {
      try files.createDirectory(path)
      let engine = MemoryEngine()
      let number = engines.withLock { engines in
        engines.append(engine)
        return engines.count - 1
      }
      try files.replace(path, Self.fileName, with: Bytes("\(number)".utf8))
      return engine
    } catch {
      throw Self.engineError(error)
    }
  }

  public func openReadOnly(_ path: String) throws(EngineError) -> any Engine {
    do throws(FileError) {
      if let number = try number(path) { return try reopen(number, path) }
    } catch {
      throw Self.engineError(error)
    }
    throw .corrupt(detail: "\(path)/\(Self.fileName) is missing")
  }

  private static func engineError(_ error: FileError) -> EngineError {
    switch error {
    case .noSpace: .noSpace(detail: "\(error)")
    case .locked(let attempt): .locked(detail: attempt.path)
    default: .failed(detail: "\(error)")
    }
  }

  /// The engine that was last opened in a directory; nil if there was none.
  public func last(in path: String) -> MemoryEngine? {
    guard let number = try? number(path) else { return nil }
    return engines.withLock { $0[number] }
  }

  /// Ends the process that uses the engines: each keeps what it had flushed and, as `chance` decides, some of the
  /// batches behind that.
  public func crash(chance: (_ below: UInt64) -> UInt64) {
    for engine in engines.withLock({ $0 }) where !engine.isClosed {
      engine.crash(keeping: Int(chance(UInt64(engine.unflushedBatches) + 1)))
      engine.close()
    }
  }

  /// What the engines, which are closed, have durably.
  public func image() -> [MemoryEngine] {
    engines.withLock { $0.map { MemoryEngine(reopening: $0) } }
  }

  /// Sets the engines, which are closed, back to what they had, as their disk is.
  public func restore(_ image: [MemoryEngine]) {
    for engine in image { engine.close() }
    engines.withLock { $0 = image }
  }

  private func number(_ path: String) throws(FileError) -> Int? {
    do throws(FileError) {
      let bytes = try files.open(path + "/" + Self.fileName, .read).read(32, at: 0)
      return Int(String(decoding: bytes, as: UTF8.self))
    } catch {
      if case .notFound = error { return nil }
      throw error
    }
  }

  private func reopen(_ number: Int, _ path: String) throws(FileError) -> MemoryEngine {
    let engine = engines.withLock { engines -> MemoryEngine? in
      guard engines[number].isClosed else { return nil }
      engines[number] = MemoryEngine(reopening: engines[number], isReadOnly: true)
      return engines[number]
    }
    guard let engine else { throw .locked(FileAttempt(.lock, path)) }
    return engine
  }
}
