public enum FileAccess: Hashable, Sendable {
  /// An existing file, for reading.
  case read
  /// An existing file, for reading and writing.
  case readWrite
  /// An existing file, for reading and for writes that bypass the page cache, if the file system supports that. A write
  /// may zero the rest of its last block of `directBlockBytes`, up to the end of the file.
  case direct
  /// A new, empty file, for reading and writing; it must not exist.
  case create

  /// The unit of direct writes, in bytes.
  public static let directBlockBytes = 4_096
}

/// The file and directory operations that durable storage needs.
///
/// The storage layers do all I/O through this protocol, so that a simulated disk can replace it. Creating, renaming or
/// removing a file is durable only after `synchronizeDirectory` on its directory. Calls block, and are thread-safe.
public protocol FileSystem: AnyObject, Sendable {
  func open(_ path: String, _ access: FileAccess) throws(FileError) -> any File

  /// Renames a file atomically, replacing any file at the new path.
  func rename(_ path: String, to newPath: String) throws(FileError)

  /// Unlinks a file. Open handles stay usable.
  func remove(_ path: String) throws(FileError)

  /// Returns the names of a directory's entries, without `.` and `..`, in bytewise order.
  func list(_ directory: String) throws(FileError) -> [String]

  func size(of path: String) throws(FileError) -> Int64

  /// Creates a directory and any missing parents. An existing directory is not an error.
  ///
  /// Created directories are durable on return.
  func createDirectory(_ path: String) throws(FileError)

  /// Removes a directory that is empty.
  func removeDirectory(_ path: String) throws(FileError)

  /// Makes a directory's entries durable (fsync).
  func synchronizeDirectory(_ path: String) throws(FileError)

  /// Takes an exclusive lock on a directory.
  ///
  /// Throws `locked` at once if it is held, by another process or within this one.
  func lock(directory path: String) throws(FileError) -> any DirectoryLock
}

/// Marks a simulated file system, to which no untrusted client can write.
package protocol SimulatedFileSystem: FileSystem {}

/// An open file, which is closed on deinit.
///
/// Reads and writes take an explicit offset, and may run concurrently.
public protocol File: AnyObject, Sendable {
  var path: String { get }

  /// Reads at `offset` until `buffer` is full or the file ends, and returns the number of bytes read.
  func read(into buffer: UnsafeMutableRawBufferPointer, at offset: Int64) throws(FileError) -> Int

  /// Writes all of `bytes` at `offset`, extending the file if needed. Not durable until synced.
  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int64) throws(FileError)

  /// Preallocates the file to at least `size` bytes, so that `noSpace` is thrown now and not at a later write. New
  /// bytes read as zero.
  func preallocate(_ size: Int64) throws(FileError)

  /// Truncates or extends the file to `size` bytes. New bytes read as zero.
  func truncate(to size: Int64) throws(FileError)

  func size() throws(FileError) -> Int64

  /// Makes the file's content, and the size needed to read it, durable.
  ///
  /// After a failure, the state of all earlier writes is unknown, so the caller must not retry.
  func synchronizeData() throws(FileError)
}

/// A lock on a directory, held until `release` or deinit.
public protocol DirectoryLock: AnyObject, Sendable {
  /// Releases the lock. Idempotent.
  func release()
}

extension FileSystem {
  public func exists(_ path: String) throws(FileError) -> Bool {
    do {
      _ = try size(of: path)
      return true
    } catch .notFound {
      return false
    } catch .notDirectory {
      return false
    }
  }
}

extension File {
  /// Reads up to `count` bytes at `offset` into an array; fewer at the file's end.
  public func read(_ count: Int, at offset: Int64) throws(FileError) -> [UInt8] {
    var failure: FileError?
    let bytes = unsafe [UInt8](unsafeUninitializedCapacity: count) { buffer, initialized in
      do throws(FileError) {
        initialized = unsafe try read(into: UnsafeMutableRawBufferPointer(buffer), at: offset)
      } catch {
        failure = error
      }
    }
    if let failure { throw failure }
    return bytes
  }

  public func write(_ bytes: [UInt8], at offset: Int64) throws(FileError) {
    try unsafe bytes.span.bytes.withUnsafeBytes {
      (buffer: UnsafeRawBufferPointer) throws(FileError) in
      try unsafe write(buffer, at: offset)
    }
  }
}
