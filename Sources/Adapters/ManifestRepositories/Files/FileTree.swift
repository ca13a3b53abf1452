internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonManifestFolders
package import KeelsonManifests
internal import KeelsonPrimitives

/// The read-only file system that holds a repository.
package protocol FileTree: Sendable {
  /// Returns the absolute path without links; nil if it does not exist.
  func canonical(_ path: String) -> String?

  /// Follows links. Returns nil for anything else, because opening a pipe or a device could block.
  func kind(of path: String) -> FileKind?

  /// Returns the entries in any order; nil if the folder cannot be read.
  func names(in folder: String) -> [String]?

  /// Returns the file, with `path` as its name.
  func file(at path: String) -> any ManifestFile
}

package enum FileKind: Sendable {
  case file, folder
}

extension FileTree {
  var workingFolder: String { canonical(".") ?? "/" }

  func isFolder(_ path: String) -> Bool { kind(of: path) == .folder }

  func isFile(_ path: String) -> Bool { kind(of: path) == .file }

  /// Like `canonical`, but does not follow a link in the last component.
  func place(of path: String) -> String? {
    let folder = canonical(Paths.parent(of: path.hasPrefix("/") ? path : "./" + path))
    return folder.map { ($0 == "/" ? "" : $0) + "/" + Paths.name(of: path) }
  }

  func contents(of path: String) throws(SourceError) -> Bytes {
    guard isFile(path) else { throw SourceError("it is no regular file") }
    let source = try file(at: path).open()
    var bytes = Bytes()
    while case let part = try source.read(upTo: 1 << 16), !part.isEmpty {
      bytes += part
      guard bytes.count <= RepositoryLimits.builtBytes else {
        throw SourceError("it is larger than \(RepositoryLimits.builtBytes >> 20) MiB")
      }
    }
    return bytes
  }

  /// Returns the contents of a file, which are empty if it cannot be read.
  func text(of path: String) -> ByteString { ByteString(decoding: (try? contents(of: path)) ?? []) }

  /// Returns the documents of a file that can be parsed.
  func documents(in path: String) -> [SourceNode] { isFile(path) ? file(at: path).objects : [] }
}

extension ManifestFile {
  /// The documents that can be parsed, with the items of lists in place of these.
  var objects: [SourceNode] {
    var objects: [SourceNode] = []
    forEachObject { objects.append($0) }
    return objects
  }
}

/// The machine's own file system.
package struct DiskTree: FileTree {
  package init() {}

  package func canonical(_ path: String) -> String? {
    guard !path.utf8.contains(0), let resolved = unsafe realpath(path, nil) else { return nil }
    defer { unsafe free(resolved) }
    return unsafe String(cString: resolved)
  }

  package func kind(of path: String) -> FileKind? {
    var status = stat()
    guard unsafe stat(path, &status) == 0 else { return nil }
    switch status.st_mode & S_IFMT {
    case S_IFREG: return .file
    case S_IFDIR: return .folder
    default: return nil
    }
  }

  package func names(in folder: String) -> [String]? { Directory.names(in: folder) }

  package func file(at path: String) -> any ManifestFile { PathFile(path: path) }
}
