public import Engine

/// Opens engines that lie in directories of the data directory's file system.
///
/// An engine's directory holds all of it: whoever renames or removes that directory does it to the engine.
public protocol EngineFactory: AnyObject, Sendable {
  /// Creates a directory with an empty, writable engine. Its parent must exist.
  func create(_ path: String) throws(EngineError) -> any Engine

  /// Opens an existing engine, which changes no file until `Engine.enableWrites`. A missing one is `corrupt`.
  func openReadOnly(_ path: String) throws(EngineError) -> any Engine
}
