internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives

/// One kubeconfig, or the merged files of `KUBECONFIG`. The first file that has a name or a value wins.
package struct KubeconfigFiles {
  private static let bytesMax = 16 << 20
  private static let pathFields: [[ByteString]] = [
    ["certificate-authority"], ["client-certificate"], ["client-key"], ["tokenFile"],
    ["exec", "command"],
  ]

  /// The paths, also those of missing files.
  let paths: [String]
  private var files: [(path: String, root: Value)] = []

  /// Reads a file, or for nil the default ones. As in kubectl, those of the latter may be missing.
  package init(_ explicit: String?) throws(ConnectionError) {
    let environment = Subprocess.environment
    let listed = (environment["KUBECONFIG"] ?? "").split(separator: ":").map(String.init)
    let defaults = listed.isEmpty ? ["\(environment["HOME"] ?? "")/.kube/config"] : listed
    paths = explicit.map { [$0] } ?? defaults

    for path in paths {
      guard let text = Descriptor.contents(of: path, bytesMax: Self.bytesMax) else {
        if explicit == nil, errno == ENOENT { continue }
        throw .ofSystem(path)
      }
      try add(text, at: path)
    }
  }

  /// Parses the contents of one file.
  init(_ text: Bytes, at path: String) throws(ConnectionError) {
    paths = [path]
    try add(text, at: path)
  }

  private mutating func add(_ text: Bytes, at path: String) throws(ConnectionError) {
    var reader = DocumentReader(text)
    do throws(SyntaxError) {
      files.append((path, try reader.next()?.value ?? .emptyObject))
    } catch {
      throw ConnectionError(.other, "\(path):\(error.position): \(error.message)")
    }
  }

  /// The paths, for messages.
  var name: String { paths.joined(separator: ":") }

  var isEmpty: Bool { files.isEmpty }

  var currentContext: String? { files.compactMap { $0.root.setting("current-context") }.first }

  /// Returns the names of the clusters, contexts or users.
  package func names(of kind: String) -> [String] {
    Set(files.flatMap { $0.root.list("\(kind)s") }.compactMap { $0.setting("name") }).sorted()
  }

  func failure(_ reason: String, cause: ConnectionError.Cause? = nil) -> ConnectionError {
    ConnectionError(.other, "\(name): \(reason)", cause: cause)
  }

  /// Returns the cluster, context or user of a name, with its paths resolved against its file's folder.
  func entry(_ kind: String, named name: String) throws(ConnectionError) -> Value {
    for (path, root) in files {
      let found = root.list("\(kind)s").filter { $0.string("name") == ByteString(name) }
      if found.count > 1 { throw failure("there is more than one \(kind) \"\(name)\"") }
      guard let first = found.first else { continue }
      let folder = path.lastIndex(of: "/").map { ByteString(String(path[...$0])) } ?? ""
      return Self.resolved(first[ByteString(kind)] ?? .emptyObject, in: folder)
    }
    throw failure(
      "there is no \(kind) \"\(name)\"", cause: kind == "context" ? .unknownContext : nil)
  }

  private static func resolved(_ entry: Value, in folder: ByteString) -> Value {
    pathFields.reduce(entry) { entry, field in
      guard let path = field.reduce(entry as Value?, { $0?[$1] })?.string, !path.isEmpty,
        !path.hasPrefix("/"),
        // A command without a slash is looked up in PATH.
        field.count == 1 || path.contains("/")
      else { return entry }
      return entry.with(path: field[...], .string(folder + path))
    }
  }

  static func contents(of path: String) throws(ConnectionError) -> Bytes {
    guard let bytes = Descriptor.contents(of: path) else { throw .ofSystem(path) }
    // An empty CA file must not select the system's CAs.
    if bytes.isEmpty { throw ConnectionError(.other, "\(path) is empty") }
    return bytes
  }

  /// Returns `FIELD-data`, or else the contents of the file that `FIELD` names.
  func data(_ field: String, in entry: Value) throws(ConnectionError) -> Bytes? {
    if let text = entry.setting("\(field)-data") {
      guard let bytes = Base64.decoded(Base64.unbroken(ByteString(text))) else {
        throw failure("\(field)-data is not base64")
      }
      return bytes
    }
    guard let path = entry.setting(ByteString(field)) else { return nil }
    return try Self.contents(of: path)
  }
}

extension Value {
  /// Returns a string field of a kubeconfig, in which an empty one counts as absent.
  func setting(_ name: ByteString) -> String? { string(name).isEmpty ? nil : String(string(name)) }
}
