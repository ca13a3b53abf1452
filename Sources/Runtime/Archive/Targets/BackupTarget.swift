public import Primitives

/// A directory or a bucket prefix that holds backups. Objects are written once, and appear whole or not at all.
///
/// Names are relative paths. Calls block, and are thread-safe. The description is the target's URL.
public protocol BackupTarget: Sendable, CustomStringConvertible {
  func upload(_ name: String) throws -> any TargetUpload

  /// Returns a range of an object's bytes, and fewer if the object ends earlier.
  func read(_ name: String, _ range: Range<Int64>) throws -> Bytes

  /// Returns the objects in a directory, in any order.
  /// - Parameter start: a hint that only file names after it are needed.
  func list(_ directory: String, after start: String) throws -> [TargetObject]

  /// Returns the names of the top-level directories.
  func directories() throws -> [String]

  /// Deletes an object. A missing one is not an error.
  func delete(_ name: String) throws

  /// Discards the unfinished uploads in a directory that started before a Unix time.
  func abortUploads(in directory: String, before seconds: Int64) throws

  /// The seconds by which the storage's clock was last seen ahead of this machine's, or 0 if that is unknown.
  var clockSkew: Int64 { get }
}

extension BackupTarget {
  public func put(_ name: String, _ bytes: Bytes) throws {
    let upload = try upload(name)
    try upload.append(bytes)
    try upload.complete()
  }
}

/// An object that is being written. It is discarded if it is released before `complete`.
public protocol TargetUpload {
  func append(_ bytes: Bytes) throws
  func complete() throws
}

public struct TargetObject: Hashable, Sendable {
  /// The file name, without the directory.
  public var name: String
  public var byteCount: Int64

  public init(name: String, byteCount: Int64) {
    self.name = name
    self.byteCount = byteCount
  }
}
