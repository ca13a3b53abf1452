public import APIMachinery
internal import Documents

/// What the path of a request means.
public enum RequestPath: Hashable, Sendable {
  /// The objects of a resource, one of them, or a part of one.
  case objects(ObjectPath)
  /// A document about the API itself.
  case document(APIDocument)
  /// Nothing that belongs to the API of objects: what no other part of a server knows either is answered with plain text.
  case other

  /// Reads a path as it stands in a request, without its query.
  ///
  /// Each part is decoded for itself, so that an escaped slash stays in its part and ends in a refusal.
  /// - Throws: if the path cannot be decoded, or lies in a group of Kubernetes and nothing is there.
  public init(_ path: String, in table: ResourceTable) throws(APIError) {
    var parts = PathParts(path)
    switch try parts.next() {
    case "api"?:
      guard let version = try parts.next() else {
        self = .document(.coreVersions)
        return
      }
      self = try Self.inVersion(group: "", version: version, &parts, table)
    case "apis"?:
      guard let group = try parts.next() else {
        self = .document(.groups)
        return
      }
      guard let version = try parts.next() else {
        self = table.serves(group: group) ? .document(.group(group)) : .other
        return
      }
      self = try Self.inVersion(group: group, version: version, &parts, table)
    case "openapi"?: self = try Self.openAPI(&parts)
    case "version"? where parts.isAtEnd: self = .document(.version)
    case nil: self = .document(.paths)
    default: self = .other
    }
  }

  private static func openAPI(_ parts: inout PathParts) throws(APIError) -> RequestPath {
    switch try parts.next() {
    case "v2"? where parts.isAtEnd: return .document(.openAPIv2)
    case "v3"?:
      var names: [String] = []
      while let name = try parts.next() { names.append(name) }
      return .document(names.isEmpty ? .openAPIv3Paths : .openAPIv3(names.joined(separator: "/")))
    default: return .other
    }
  }

  private static func inVersion(
    group: String, version: String, _ parts: inout PathParts, _ table: ResourceTable
  ) throws(APIError) -> RequestPath {
    do throws(APIError) {
      guard let first = try parts.next() else {
        guard !table.served(group: group, version: version).isEmpty else {
          throw APIError.unknownResource
        }
        return .document(.resources(group: group, version: version))
      }
      let isWatch = isSame(first, "watch")
      if !isWatch {
        return .objects(
          try ObjectPath(group: group, version: version, first: first, &parts, table))
      }
      guard let name = try parts.next() else { throw APIError.unknownResource }
      var path = try ObjectPath(group: group, version: version, first: name, &parts, table)
      guard path.subresource == nil, path.resource.verbs.contains("watch") else {
        throw APIError.unknownResource
      }
      path.isWatch = true
      return .objects(path)
    } catch {
      // Where only stored definitions make the group, nobody else looks after its paths.
      if error == .unknownResource, table.isCustom(group: group) { return .other }
      throw error
    }
  }
}

/// A document about the API itself.
public enum APIDocument: Hashable, Sendable {
  /// `/`: all paths.
  case paths
  /// `/version`.
  case version
  /// `/api`: the versions of the core group.
  case coreVersions
  /// `/apis`: the other groups.
  case groups
  /// `/apis/GROUP`.
  case group(String)
  /// `/api/VERSION` and `/apis/GROUP/VERSION`; the group is empty for the core one.
  case resources(group: String, version: String)
  /// `/openapi/v2`.
  case openAPIv2
  /// `/openapi/v3`: where the parts lie.
  case openAPIv3Paths
  /// `/openapi/v3/PATH`: what lies at a path, such as `apis/apps/v1`.
  case openAPIv3(String)
}

/// The parts of a path between its slashes, decoded one after the other.
struct PathParts {
  private let bytes: [UInt8]
  /// Where the next part begins, and where the last one ends.
  private var offset: Int
  private let end: Int
  private(set) var isAtEnd: Bool

  private static let slash = UInt8(ascii: "/")

  /// A slash at the end says nothing.
  init(_ path: String) {
    bytes = Array(path.utf8)
    offset = bytes.first == Self.slash ? 1 : 0
    end = bytes.count > offset && bytes.last == Self.slash ? bytes.count - 1 : bytes.count
    isAtEnd = offset == end
  }

  /// What is left, as it stands in the request.
  mutating func takeRest() -> String {
    defer { isAtEnd = true }
    return isAtEnd ? "" : String(decoding: bytes[offset...], as: UTF8.self)
  }

  /// The next part; nil at the end.
  mutating func next() throws(APIError) -> String? {
    if isAtEnd { return nil }
    var stop = offset
    var isEscaped = false
    var text = unsafe bytes.withUnsafeBufferPointer { bytes in
      // `end` is at most their number.
      while stop < end, unsafe bytes[stop] != Self.slash {
        if unsafe bytes[stop] == UInt8(ascii: "%") { isEscaped = true }
        stop += 1
      }
      return unsafe String(
        decoding: UnsafeBufferPointer(rebasing: bytes[offset..<stop]), as: UTF8.self)
    }
    if stop < end { offset = stop + 1 } else { isAtEnd = true }
    if isEscaped { text = try Self.decoded(text) }
    // No object can be called so, and in a path it would mean another place.
    guard !text.isEmpty, text.utf8.count > 2 || text != "." && text != "..",
      !isEscaped || !text.utf8.contains(Self.slash)
    else { throw .unknownResource }
    return text
  }

  private static func decoded(_ part: String) throws(APIError) -> String {
    do throws(PercentEncoding.Failure) {
      return try PercentEncoding.decoded(part[...])
    } catch {
      switch error {
      case .escape(let escape): throw .badRequest("invalid URL escape \"\(escape)\"")
      case .encoding: throw .badRequest("the path is not UTF-8")
      }
    }
  }
}

extension ResourceTable {
  /// Whether stored definitions alone make a group.
  fileprivate func isCustom(group: String) -> Bool {
    !ServedResource.virtualResources.contains { $0.group == group }
      && types.allSatisfy { $0.group != group || $0.isCustom }
  }
}
