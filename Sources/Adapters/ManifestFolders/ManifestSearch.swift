internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Finds the manifest files in a folder. Hidden files and folders are skipped.
package struct ManifestSearch: Sendable {
  package struct Failure: Error {
    package var message: String
    /// Whether a system call failed, as opposed to a folder that cannot be applied.
    package var isInputOutput = false
    /// Whether a folder has no manifests, as far as it was searched.
    package var isEmptyFolder = false

    package init(reading path: String) {
      (message, isInputOutput) = ("\(path): \(SourceError.lastError.message)", true)
    }

    package init(_ message: String) { self.message = message }

    package init(emptyFolder folder: String) {
      message = "\(folder): no file in the folder ends in \(endings.joined(separator: ", "))"
      isEmptyFolder = true
    }
  }

  package var isRecursive = false
  /// Whether links to folders are followed. git-sync and ConfigMap volumes consist of such links.
  package var followsLinks = false
  /// Shell patterns for the files and folders to skip.
  package var excluded: [String] = []

  package static let depthMax = 64
  private static let endings = [".yaml", ".yml", ".json"]
  package static let kustomizations = ["kustomization.yaml", "kustomization.yml", "Kustomization"]

  package init() {}

  /// Returns the files in the order of their names. A folder without any is an error.
  package func files(in folder: String) throws(Failure) -> [PathFile] {
    var visited: Set<[UInt]> = []
    let found = try list(folder, depth: 1, &visited)
    if found.isEmpty { throw Failure(emptyFolder: folder) }
    return found
  }

  package static func hasManifestEnding(_ name: String) -> Bool {
    endings.contains(where: name.hasSuffix)
  }

  /// Whether a pattern matches the last `depth` or fewer components of a path, or all of it.
  package func excludes(_ path: String, depth: Int = .max) -> Bool {
    PathPatterns(excluded).matches(path, depth: depth)
  }

  private func list(
    _ folder: String, depth: Int, _ visited: inout Set<[UInt]>
  ) throws(Failure) -> [PathFile] {
    guard depth <= Self.depthMax else {
      throw Failure("\(folder): folders are nested deeper than \(Self.depthMax) levels")
    }
    let identity = try Self.status(of: folder)
    guard visited.insert([identity.st_dev, identity.st_ino]).inserted else { return [] }
    let names = try Self.names(in: folder)
    if let name = names.first(where: Self.kustomizations.contains) {
      throw Failure(
        "\(folder): the folder has a \(name), so it must be rendered first, as by keelsonctl's -k")
    }

    var files: [PathFile] = []
    for name in names {
      let path = folder.hasSuffix("/") ? folder + name : folder + "/" + name
      if excludes(path, depth: depth) { continue }
      switch try Self.status(of: path).st_mode & S_IFMT {
      case S_IFREG where Self.hasManifestEnding(name):
        files.append(PathFile(path: path))
      case S_IFDIR where isRecursive && (followsLinks || !Self.isLink(path)):
        files += try list(path, depth: depth + 1, &visited)
      default: break
      }
    }
    return files
  }

  private static func names(in folder: String) throws(Failure) -> [String] {
    guard let names = Directory.names(in: folder) else { throw Failure(reading: folder) }
    return names.filter { $0.utf8.first != UInt8(ascii: ".") }.sorted()
  }

  private static func status(of path: String) throws(Failure) -> stat {
    var status = stat()
    guard unsafe stat(path, &status) == 0 else { throw Failure(reading: path) }
    return status
  }

  private static func isLink(_ path: String) -> Bool {
    var status = stat()
    return unsafe lstat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFLNK
  }

  /// Returns a hash that changes when a file in the folder is added, removed, written or replaced.
  package func fingerprint(of folder: String) throws(Failure) -> Int {
    var hasher = Hasher()
    for file in try files(in: folder) {
      let status = try Self.status(of: String(file.name))
      hasher.combine(file.name)
      hasher.combine(status.st_ino)
      hasher.combine([status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec])
    }
    return hasher.finalize()
  }
}
