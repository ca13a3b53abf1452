internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The file of `--config-file`, in etcd's format: YAML or JSON with flag names as keys, and sections for TLS.
struct ConfigurationFile: Sendable {
  /// The flags that the file sets, in its order.
  private(set) var values: [(flag: String, value: String)] = []
  /// Keys that have no effect, with the reason.
  private(set) var notices: [(flag: String, reason: String)] = []
  private let path: String

  private static let bytesMax = 1 << 20

  /// Keys in etcd's TLS sections whose flags have a different name.
  private static let clientKeys = [
    "crl-file": "client-crl-file", "allowed-hostname": "client-cert-allowed-hostname",
  ]
  private static let peerKeys = [
    "allowed-cn": "peer-cert-allowed-cn", "allowed-hostname": "peer-cert-allowed-hostname",
  ]
  /// The keys that both TLS sections accept.
  private static let sectionKeys = [
    "cert-file", "key-file", "client-cert-file", "client-key-file", "client-cert-auth",
    "trusted-ca-file", "crl-file", "auto-tls", "allowed-cn", "allowed-hostname",
    "skip-client-san-verification",
  ]
  /// Keys of the v2 proxy, which etcd's sample configuration still contains.
  private static let retired = [
    "proxy", "proxy-failure-wait", "proxy-refresh-interval", "proxy-dial-timeout",
    "proxy-write-timeout", "proxy-read-timeout",
  ]

  init(path: String) throws(FlagError) {
    try self.init(Self.bytes(of: path, flag: "config-file"), path: path)
  }

  /// Parses the contents of a file. `path` is only used in error messages.
  init(_ bytes: Bytes, path: String) throws(FlagError) {
    self.path = path
    var limits = DocumentLimits()
    limits.bytes = Self.bytesMax
    var reader = DocumentReader(bytes, limits: limits)
    let document: SourceNode?
    do throws(KeelsonDocuments.SyntaxError) {
      document = try reader.next()
      if try reader.next() != nil {
        throw KeelsonDocuments.SyntaxError(
          .start, "one document is expected, and there are several")
      }
    } catch {
      throw failure(error.position, String(error.message))
    }
    guard let document, !document.isNull else { return }
    guard let members = document.members else {
      throw failure(
        document.position,
        "a map of flags is expected, such as \"name: m1\", not \(document.kindName)")
    }
    for member in members { try take(member) }
  }

  private mutating func take(_ member: SourceNode.Member) throws(FlagError) {
    switch member.name {
    case "client-transport-security": try takeSection(member, Self.clientKeys, prefix: "")
    case "peer-transport-security": try takeSection(member, Self.peerKeys, prefix: "peer-")
    case "config-file":
      throw failure(member.position, "a configuration file cannot set config-file")
    case let name where Self.retired.contains(String(name)):
      if !member.node.isNull { notices.append((String(name), "there is no v2 proxy")) }
    default:
      guard let flag = FlagDefinition.named(String(member.name)) else {
        let known =
          FlagDefinition.all.map(\.name) + [
            "client-transport-security", "peer-transport-security",
          ]
        throw unknown(member, known)
      }
      try take(member.node, for: flag)
    }
  }

  private mutating func takeSection(
    _ section: SourceNode.Member, _ names: [String: String], prefix: String
  ) throws(FlagError) {
    if section.node.isNull { return }
    guard let members = section.node.members else {
      throw failure(
        section.node.position, "\(section.name) is a map, not \(section.node.kindName)")
    }
    for member in members {
      guard Self.sectionKeys.contains(String(member.name)) else {
        throw unknown(member, Self.sectionKeys)
      }
      let name = names[String(member.name)] ?? prefix + String(member.name)
      guard let flag = FlagDefinition.named(name) else {
        if member.node.isNull { continue }
        throw failure(
          member.position, "\(member.name) has no effect in \(section.name), and is refused")
      }
      try take(member.node, for: flag)
    }
  }

  private mutating func take(_ node: SourceNode, for flag: FlagDefinition) throws(FlagError) {
    // A key without a value counts as absent. etcd's sample configuration has such keys.
    if node.isNull { return }
    if let elements = node.elements {
      guard case .list = flag.kind else {
        throw failure(node.position, "\(flag.name) takes one value, not a list")
      }
      var items: [String] = []
      for element in elements { items.append(try text(of: element, for: flag)) }
      values.append((flag.name, items.joined(separator: ",")))
    } else {
      values.append((flag.name, try text(of: node, for: flag)))
    }
    do throws(FlagError) {
      try FlagValues.check(values[values.count - 1].value, of: flag)
    } catch {
      throw failure(node.position, error.description)
    }
  }

  private func text(of node: SourceNode, for flag: FlagDefinition) throws(FlagError) -> String {
    switch node.value {
    case .string(let text): return String(text)
    case .bool(let boolValue): return boolValue ? "true" : "false"
    case .integer(let number):
      // etcd's files have durations in nanoseconds.
      if case .duration = flag.kind { return number == 0 ? "0" : "\(number)ns" }
      return String(number)
    case .number(let number): return "\(number)"
    case .null, .array, .object:
      throw failure(node.position, "\(flag.name) takes a value, not \(node.kindName)")
    }
  }

  private func unknown(_ member: SourceNode.Member, _ known: [String]) -> FlagError {
    let nearest = FlagValues.nearest(to: String(member.name), among: known)
    return failure(member.position, "unknown key \(member.name); did you mean \(nearest)?")
  }

  private func failure(_ position: Position, _ message: String) -> FlagError {
    FlagError(description: "--config-file \(path):\(position): \(message)")
  }

  /// Parses the file that a flag refers to. An error names both.
  static func parse<Content>(_ path: String, flag: String, _ parse: (Bytes) throws -> Content)
    throws(FlagError) -> Content
  {
    let text = try bytes(of: path, flag: flag)
    do { return try parse(text) } catch {
      throw FlagError(description: "--\(flag) \(path): \(error)")
    }
  }

  /// Resolves a path that is written in the file `other`.
  static func path(_ path: String, besides other: String) -> String {
    guard !path.hasPrefix("/"), let slash = other.lastIndex(of: "/") else { return path }
    return other[...slash] + path
  }

  /// Reads the file that a flag refers to.
  static func bytes(of path: String, flag: String) throws(FlagError) -> Bytes {
    if let bytes = Descriptor.contents(of: path, bytesMax: bytesMax) { return bytes }
    let reason =
      errno == EFBIG
      ? "it has more than \(bytesMax) bytes" : unsafe String(cString: strerror(errno))
    throw FlagError(description: "--\(flag) \(path): \(reason)")
  }
}
