public import KeelsonEngine

/// Creates and opens engines in directories of the data directory's file system.
///
/// An engine is entirely contained in its directory, so renaming or deleting the directory does the same to the engine.
public protocol EngineFactory: AnyObject, Sendable {
  /// Creates a directory with an empty, writable engine. Its parent must exist.
  func create(_ path: String) throws(EngineError) -> any Engine

  /// Opens an existing engine, which changes no file until `Engine.enableWrites`. A missing one is `corrupt`.
  func openReadOnly(_ path: String) throws(EngineError) -> any Engine
}
