public import KeelsonEngine
public import KeelsonEnvironment
internal import KeelsonPrimitives
internal import Synchronization

/// In-memory engines that are tied to directories of a file system, for tests, simulation and temporary stores.
///
/// A file in each directory identifies its engine, so the engine is renamed and deleted with the directory. Unflushed
/// data is lost when an engine is closed and reopened.
public final class MemoryEngineFactory: EngineFactory {
  private static let fileName = "engine-number"

  private let files: any FileSystem
  /// The most recently opened instance of each engine, indexed by engine number.
  private let engines = Mutex<[MemoryEngine]>([])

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

  /// Returns the engine that was last opened in a directory, or nil if there was none.
  public func last(in path: String) -> MemoryEngine? {
    guard let number = try? number(path) else { return nil }
    return engines.withLock { $0[number] }
  }

  /// Simulates a process crash: each engine keeps its flushed state and a number of later batches chosen by `chance`.
  public func crash(chance: (_ below: UInt64) -> UInt64) {
    for engine in engines.withLock({ $0 }) where !engine.isClosed {
      engine.crash(keeping: Int(chance(UInt64(engine.unflushedBatches) + 1)))
      engine.close()
    }
  }

  /// Returns a copy of the durable state of the engines, which must be closed.
  public func image() -> [MemoryEngine] {
    engines.withLock { $0.map { MemoryEngine(reopening: $0) } }
  }

  /// Rolls the closed engines back to an image, to match a restored disk.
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
