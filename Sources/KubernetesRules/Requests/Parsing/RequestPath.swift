public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

/// The route of a request path.
public enum RequestPath: Hashable, Sendable {
  /// A collection, a single object, or a subresource.
  case objects(ObjectPath)
  /// A discovery, version or OpenAPI document.
  case document(APIDocument)
  /// A path outside the Kubernetes API. If no other handler serves it, the response is a plain-text error.
  case other

  /// Parses a request path without its query.
  ///
  /// Each segment is decoded separately, so an escaped slash cannot split a segment, and is rejected.
  /// - Throws: if the path cannot be decoded, or names an unknown resource in a built-in group.
  public init(_ path: ByteString, in table: ResourceTable) throws(APIError) {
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
      var names: [ByteString] = []
      while let name = try parts.next() { names.append(name) }
      return .document(names.isEmpty ? .openAPIv3Paths : .openAPIv3(names.joined(separator: "/")))
    default: return .other
    }
  }

  private static func inVersion(
    group: ByteString, version: ByteString, _ parts: inout PathParts, _ table: ResourceTable
  ) throws(APIError) -> RequestPath {
    do throws(APIError) {
      guard let first = try parts.next() else {
        guard !table.served(group: group, version: version).isEmpty else {
          throw APIError.unknownResource
        }
        return .document(.resources(group: group, version: version))
      }
      if first != "watch" {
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
      // In a group without built-in resources, an unknown path falls through to the generic 404 response.
      if error == .unknownResource, ResourceTable.isCustom(group: group) { return .other }
      throw error
    }
  }
}

/// A discovery, version or OpenAPI document.
public enum APIDocument: Hashable, Sendable {
  /// `/`: the list of all paths.
  case paths
  case version
  /// `/api`: the versions of the core group.
  case coreVersions
  /// `/apis`: the other groups.
  case groups
  /// `/apis/GROUP`.
  case group(ByteString)
  /// `/api/VERSION` and `/apis/GROUP/VERSION`. The core group's name is empty.
  case resources(group: ByteString, version: ByteString)
  /// `/openapi/v2`.
  case openAPIv2
  /// `/openapi/v3`: the index of the documents.
  case openAPIv3Paths
  /// `/openapi/v3/PATH`: the document of one path, such as `apis/apps/v1`.
  case openAPIv3(ByteString)
}

/// Iterates over the segments of a path, and percent-decodes each.
struct PathParts {
  private let bytes: [UInt8]
  private var offset: Int
  private let end: Int
  private(set) var isAtEnd: Bool

  private static let slash = UInt8(ascii: "/")

  /// Creates an iterator over a path, ignoring a trailing slash.
  init(_ path: ByteString) {
    bytes = Array(path.utf8)
    offset = bytes.first == Self.slash ? 1 : 0
    end = bytes.count > offset && bytes.last == Self.slash ? bytes.count - 1 : bytes.count
    isAtEnd = offset == end
  }

  /// Consumes the rest of the path without decoding it.
  mutating func takeRest() -> ByteString {
    defer { isAtEnd = true }
    return isAtEnd ? "" : ByteString(decoding: bytes[offset...])
  }

  /// Consumes the next segment if it is empty and not the last.
  mutating func skipEmpty() -> Bool {
    guard !isAtEnd, offset < end, bytes[offset] == Self.slash else { return false }
    offset += 1
    return true
  }

  /// Returns the next segment; nil at the end.
  mutating func next() throws(APIError) -> ByteString? {
    if isAtEnd { return nil }
    var stop = offset
    var isEscaped = false
    var text = unsafe bytes.withUnsafeBufferPointer { bytes in
      // The unchecked accesses are safe, because `end` never exceeds `bytes.count`.
      while stop < end, unsafe bytes[stop] != Self.slash {
        if unsafe bytes[stop] == UInt8(ascii: "%") { isEscaped = true }
        stop += 1
      }
      return unsafe ByteString(
        decoding: UnsafeBufferPointer(rebasing: bytes[offset..<stop]))
    }
    if stop < end { offset = stop + 1 } else { isAtEnd = true }
    if isEscaped { text = try Self.decoded(text) }
    // Empty segments, dot segments and slashes are not valid names, and could address another key.
    guard !text.isEmpty, text.utf8.count > 2 || text != "." && text != "..",
      !isEscaped || !text.utf8.contains(Self.slash)
    else { throw .unknownResource }
    return text
  }

  private static func decoded(_ part: ByteString) throws(APIError) -> ByteString {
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
  /// Returns whether a group has no built-in resources.
  fileprivate static func isCustom(group: ByteString) -> Bool {
    !ServedResource.virtualResources.contains { $0.group == group }
      && kubernetes.types(inGroup: group).isEmpty
  }
}
