internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonPrimitives

public struct CertificateDirectory: Sendable {
  public let path: String

  /// Refers to a directory, which `write` creates if it does not exist.
  public init(_ path: String) { self.path = path }

  /// Writes and fsyncs a certificate (0644) and its key (0600). Neither file may exist yet.
  public func write(
    _ pair: CertifiedKey, _ certificateFile: String, _ keyFile: String
  ) throws(CertificateError) {
    var index = path.startIndex
    while let slash = path[index...].dropFirst().firstIndex(of: "/") {
      _ = unsafe mkdir(String(path[..<slash]), 0o755)
      index = slash
    }
    if unsafe mkdir(path, 0o700) != 0, errno != EEXIST { throw Self.failure("make", path) }
    for file in [certificateFile, keyFile] where unsafe access(path + "/" + file, F_OK) == 0 {
      throw CertificateError("\(path)/\(file) is there already and stays as it is")
    }
    try write(pair.privateKey, keyFile, 0o600)
    try write(pair.certificate, certificateFile, 0o644)
  }

  /// Writes a certificate and its key, deleting any existing files first.
  public func replace(
    _ pair: CertifiedKey, _ certificateFile: String, _ keyFile: String
  ) throws(CertificateError) {
    for file in [certificateFile, keyFile]
    where unsafe unlink(path + "/" + file) != 0 && errno != ENOENT {
      throw Self.failure("replace", path + "/" + file)
    }
    try write(pair, certificateFile, keyFile)
  }

  /// Replaces a certificate and a key that may be in use. Each file is replaced atomically, and keeps its owner and
  /// mode.
  public func exchange(
    _ pair: CertifiedKey, _ certificateFile: String, _ keyFile: String
  ) throws(CertificateError) {
    let files = [keyFile, certificateFile]
    for file in files { _ = unsafe unlink(path + "/" + file + ".new") }
    try write(pair.privateKey, keyFile + ".new", 0o600, replacing: keyFile)
    try write(pair.certificate, certificateFile + ".new", 0o644, replacing: certificateFile)
    for file in files
    where unsafe rename(path + "/" + file + ".new", path + "/" + file) != 0 {
      throw Self.failure("replace", path + "/" + file)
    }
  }

  public func read(
    _ certificateFile: String, _ keyFile: String
  ) throws(CertificateError) -> CertifiedKey {
    CertifiedKey(certificate: try read(certificateFile), privateKey: try read(keyFile))
  }

  /// Writes a new file. `former` is an existing file whose owner, group and mode to copy.
  private func write(
    _ bytes: Bytes, _ file: String, _ mode: mode_t, replacing former: String? = nil
  ) throws(CertificateError) {
    let full = path + "/" + file
    // O_EXCL prevents overwriting a file that was created since the existence check.
    let descriptor = FileModes.open(
      full, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, mode)
    guard descriptor >= 0 else { throw Self.failure("make", full) }
    defer { close(descriptor) }
    if let former, !share(descriptor, as: path + "/" + former) {
      throw Self.failure("give the owner of \(former) the file", full)
    }
    guard Descriptor.write(bytes, to: descriptor), fsync(descriptor) == 0 else {
      throw Self.failure("write", full)
    }
  }

  private func share(_ descriptor: Int32, as file: String) -> Bool {
    var (new, old) = (stat(), stat())
    if unsafe stat(file, &old) != 0 { return true }
    guard unsafe fstat(descriptor, &new) == 0 else { return false }
    let isOwned = new.st_uid == old.st_uid && new.st_gid == old.st_gid
    return (isOwned || fchown(descriptor, old.st_uid, old.st_gid) == 0)
      && fchmod(descriptor, old.st_mode & 0o777) == 0
  }

  private func read(_ file: String) throws(CertificateError) -> Bytes {
    let full = path + "/" + file
    guard let bytes = Descriptor.contents(of: full) else { throw Self.failure("read", full) }
    return bytes
  }

  private static func failure(_ verb: String, _ path: String) -> CertificateError {
    CertificateError("cannot \(verb) \(path): \(unsafe String(cString: strerror(errno)))")
  }
}
