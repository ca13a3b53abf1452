internal import Glibc
internal import KeelsonAPIMachinery
internal import KeelsonCommandRuntime
internal import KeelsonDescriptors
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonStorage

/// The destination of an export. Files stay in a hidden folder until all are written, because
/// applying a partial export with `--prune` would delete the rest.
struct ExportFolder {
  private let path: String
  private let staging: String
  private let files = LinuxFileSystem()

  /// Leaves room for a checksum and the extension within the 255 bytes of a file name.
  private static let nameBytesMax = 240

  init(_ path: String) throws {
    self.path = path
    staging = "\(path)/.export-\(String(UInt64.random(in: 0 ... .max), radix: 36))"
    try files.createDirectory(path)
    guard try files.list(path).allSatisfy({ $0.hasPrefix(".") }) else {
      throw Failure(.inputOutput, "\(path) is not empty: its files would mix with the export")
    }
    try files.createDirectory(staging)
  }

  /// Returns the path components of an object's file.
  static func location(of name: String, in namespace: String, _ type: ResourceType) -> [String] {
    [
      type.isNamespaced ? escaped(namespace) : "_cluster", escaped(String(type.qualifiedName)),
      escaped(name) + ".yaml",
    ]
  }

  /// Returns a visible file name, which is unique on case-insensitive file systems too.
  static func escaped(_ name: String) -> String {
    // A folder with kustomization.yaml cannot be applied as it is.
    let isSpecial = name.utf8.first == UInt8(ascii: ".") || name == "kustomization"
    var text = ""
    for byte in name.utf8 {
      let isPlain = "abcdefghijklmnopqrstuvwxyz0123456789-.".utf8.contains(byte)
      if isPlain, !(isSpecial && text.isEmpty) {
        text.unicodeScalars.append(Unicode.Scalar(byte))
      } else {
        text += (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
      }
    }
    if (1...nameBytesMax).contains(text.utf8.count) { return text }
    return "\(text.prefix(nameBytesMax))_\(String(CRC32C.checksum(Bytes(name.utf8)), radix: 16))"
  }

  func write(_ text: String, to location: [String], isSecret: Bool) throws(Failure) {
    var file = staging
    for component in location {
      guard unsafe mkdir(file, 0o777) == 0 || errno == EEXIST else { throw .ofSystem(file) }
      file += "/" + component
    }
    let mode: mode_t = isSecret ? 0o600 : 0o666
    let descriptor = unsafe open(file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode)
    guard descriptor >= 0 else { throw .ofSystem(file) }
    let isWritten = Descriptor.write(Bytes(text.utf8), to: descriptor)
    guard close(descriptor) == 0, isWritten else { throw .ofSystem(file) }
  }

  func publish() throws {
    for name in try files.list(staging) {
      try files.rename("\(staging)/\(name)", to: "\(path)/\(name)")
    }
  }

  /// Removes what has not been published.
  func cleanUp() { try? files.removeTree(staging) }
}
