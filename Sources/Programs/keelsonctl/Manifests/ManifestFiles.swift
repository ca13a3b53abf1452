internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonLinuxEnvironment
internal import KeelsonManifestFolders
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Finds the files that `-f` names.
enum ManifestFiles {
  /// Resolves file names, directory names and `-` (standard input). `isRecursive` includes subdirectories.
  static func find(
    _ names: [String], isRecursive: Bool, excluding patterns: [String] = []
  ) throws(Failure) -> [any ManifestFile] {
    var search = ManifestSearch()
    (search.isRecursive, search.excluded) = (isRecursive, patterns)
    var files: [any ManifestFile] = []
    for name in names {
      if name == "-" {
        files.append(try SpooledFile(copying: STDIN_FILENO, name: "-"))
        continue
      }
      if name.hasPrefix("http://") || name.hasPrefix("https://") {
        throw Failure(.error, "\(name): URLs cannot be read; download the file first")
      }
      var status = stat()
      guard unsafe stat(name, &status) == 0 else { throw .ofSystem(name) }
      switch status.st_mode & S_IFMT {
      case S_IFDIR:
        do { files += try search.files(in: name) } catch { throw Failure(searching: error) }
      case S_IFREG: if !search.excludes(name) { files.append(PathFile(path: name)) }
      default:
        // Spool the input to a file, because a pipe can be read only once.
        let descriptor = unsafe open(name, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw .ofSystem(name) }
        defer { close(descriptor) }
        files.append(try SpooledFile(copying: descriptor, name: name))
      }
    }
    return files
  }

  /// Renders the folder that `-k` names.
  static func rendered(_ folder: String) throws(Failure) -> any ManifestFile {
    do { return try Repository.rendered(folder) } catch { throw Failure(searching: error) }
  }
}

extension Failure {
  init(_ errors: [ManifestError], heading: String = "") {
    self.init(.error, heading + errors.map { "\($0)" }.joined(separator: "\n"))
  }

  init(searching failure: ManifestSearch.Failure) {
    let advice: Advice = "Check the path. For manifests in subfolders, add -R."
    self.init(
      failure.isInputOutput ? .inputOutput : .error, failure.message, cause: failure,
      advice: failure.isEmptyFolder ? advice : nil)
  }
}

/// Input that can be read only once, spooled to an unlinked temporary file.
final class SpooledFile: ManifestFile {
  private static let bytesMax = 1024 * 1024 * 1024

  let name: ByteString
  private let descriptor: Int32

  init(copying input: Int32, name: String) throws(Failure) {
    self.name = ByteString(name)
    let folder = Subprocess.environment["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp"
    var path = Array("\(folder)/keelsonctl-XXXXXX".utf8CString)
    descriptor = unsafe path.withUnsafeMutableBufferPointer { unsafe mkstemp($0.baseAddress!) }
    guard descriptor >= 0 else {
      throw Failure(
        .inputOutput, "no temporary file can be made in \(folder): \(SourceError.lastError.message)"
      )
    }
    _ = unsafe path.withUnsafeBufferPointer { unsafe unlink($0.baseAddress!) }
    _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    let source = DescriptorSource(input, isOwned: false)
    var total = 0
    do throws(SourceError) {
      while true {
        let bytes = try source.read(upTo: 65_536)
        if bytes.isEmpty { return }
        total += bytes.count
        guard total <= Self.bytesMax else {
          throw SourceError("the input is longer than \(Self.bytesMax) bytes")
        }
        try write(bytes)
      }
    } catch {
      throw Failure(.inputOutput, "\(name): \(error.message)")
    }
  }

  deinit { close(descriptor) }

  var byteCount: Int? {
    var status = stat()
    return unsafe fstat(descriptor, &status) == 0 ? Int(status.st_size) : nil
  }

  private func write(_ bytes: Bytes) throws(SourceError) {
    guard Descriptor.write(bytes, to: descriptor) else { throw SourceError.lastError }
  }

  func open() throws(SourceError) -> any DocumentSource {
    guard lseek(descriptor, 0, SEEK_SET) == 0 else { throw SourceError.lastError }
    return DescriptorSource(descriptor, isOwned: false)
  }
}
