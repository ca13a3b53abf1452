public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests

/// The negotiated format of a response.
public struct ResponseFormat: Hashable, Sendable {
  /// The representation that the `as` parameter of the `Accept` header selects.
  public enum Shape: Hashable, Sendable {
    /// The objects themselves.
    case whole
    /// A `Table` with one row per object.
    case table(apiVersion: ByteString)
    /// `PartialObjectMetadata`.
    case metadata(apiVersion: ByteString)
    /// `PartialObjectMetadataList`.
    case metadataList(apiVersion: ByteString)

    public var isTable: Bool { if case .table = self { true } else { false } }
  }

  /// The `includeObject` option: how much of each object a table row includes.
  public enum RowObject: ByteString, Hashable, Sendable {
    case none = "None"
    case metadata = "Metadata"
    case whole = "Object"
  }

  /// The type of request that the response is for.
  public enum Target: Hashable, Sendable {
    case object
    case list
    case watch
  }

  public var encoding: ObjectEncoding
  public var shape = Shape.whole
  public var rowObject = RowObject.metadata
  public var isPretty = false
  /// Whether the response is a watch stream.
  var isStream = false

  public init(_ encoding: ObjectEncoding) { self.encoding = encoding }

  /// Whether the response is whole objects as compact JSON.
  var isPlain: Bool { encoding == .json && !isPretty && shape == .whole }

  /// The value of the `Content-Type` header.
  public var contentType: ByteString {
    isStream && encoding == .protobuf ? encoding.mediaType + ";stream=watch" : encoding.mediaType
  }

  /// Negotiates the format.
  /// - Parameter accept: the `Accept` header, or an empty string.
  /// - Parameter isCustom: whether the kind is a custom resource, which has no protobuf encoding.
  /// - Parameter hasTable: whether the kind has a table form.
  /// - Parameter hasMetadataMessage: whether a client that accepts nothing else gets the metadata
  ///   of a custom resource as protobuf.
  /// - Throws: 406 Not Acceptable if no format matches.
  public init(
    accept: ByteString, _ query: QueryParameters, userAgent: ByteString = "", for target: Target,
    isCustom: Bool = false, hasTable: Bool = true, hasMetadataMessage: Bool = false
  ) throws(APIError) {
    let encodings = ObjectEncoding.all(isCustom: isCustom)
    var chosen: ResponseFormat?
    // Fast path: most clients list a supported media type without parameters first.
    if accept.isEmpty || accept == ObjectEncoding.json.mediaType {
      chosen = ResponseFormat(.json)
    } else {
      let first = accept.utf8.prefix { $0 != UInt8(ascii: ",") }
      if let encoding = encodings.first(where: { first.elementsEqual($0.mediaType.utf8) }) {
        chosen = ResponseFormat(encoding)
      }
    }
    if chosen == nil {
      search: for range in MediaRange.ranges(accept) {
        for encoding in encodings where range.accepts(encoding) {
          guard let form = ResponseFormat(encoding, range.parameters),
            hasTable || !form.shape.isTable
          else { continue }
          chosen = form
          break search
        }
      }
    }
    if chosen == nil, hasMetadataMessage {
      chosen = MediaRange.ranges(accept).filter { $0.accepts(.protobuf) }
        .compactMap { ResponseFormat(.protobuf, $0.parameters) }.first { $0.shape != .whole }
    }
    // Watches cannot be streamed as YAML.
    if target == .watch, chosen?.encoding == .yaml { chosen = nil }
    guard var form = chosen else {
      let isKnown = MediaRange.ranges(accept).contains { range in
        encodings.contains(where: range.accepts)
      }
      throw Self.notAcceptable(encodings, target, isKnown: isKnown || isCustom)
    }
    form.isStream = target == .watch
    form.isPretty = form.isPretty || Self.isPretty(query, userAgent)
    if case .table = form.shape { try form.readRowObject(query["includeObject"] ?? "") }
    switch (form.shape, target) {
    case (.metadata, .list):
      throw APIError(
        406, "NotAcceptable",
        "you requested PartialObjectMetadata, but the requested object is a list")
    case (.metadataList, .object):
      throw APIError(
        406, "NotAcceptable",
        "you requested PartialObjectMetadataList, but the requested object is not a list")
    default: break
    }
    self = form
  }

  /// Creates the format for a media type; nil if its parameters are not supported.
  private init?(_ encoding: ObjectEncoding, _ parameters: [QueryParameters.Parameter]) {
    self.init(encoding)
    var target = (kind: "", group: "", version: "")
    var isConverted = false
    for parameter in parameters {
      switch parameter.name {
      case "as": target.kind = parameter.value
      case "g": target.group = parameter.value
      case "v": target.version = parameter.value
      case "stream":
        guard parameter.value.isEmpty || (parameter.value == "watch" && encoding != .yaml) else {
          return nil
        }
      case "sv" where !parameter.value.isEmpty: return nil
      case "pretty": isPretty = parameter.value == "1"
      default: break
      }
      if ["as", "g", "v"].contains(parameter.name) { isConverted = true }
    }
    guard isConverted else { return }
    guard target.group == "meta.k8s.io", ["v1", "v1beta1"].contains(target.version) else {
      return nil
    }
    let apiVersion = "\(target.group)/\(target.version)"
    switch target.kind {
    case "Table" where encoding != .protobuf: shape = .table(apiVersion: apiVersion)
    case "PartialObjectMetadata": shape = .metadata(apiVersion: apiVersion)
    case "PartialObjectMetadataList": shape = .metadataList(apiVersion: apiVersion)
    default: return nil
    }
  }

  private mutating func readRowObject(_ text: ByteString) throws(APIError) {
    if text.isEmpty { return }
    guard let object = RowObject(rawValue: text) else {
      throw .invalid(
        group: "meta.k8s.io", kind: "TableOptions", name: "",
        [
          .invalid(
            "includeObject", .string(text), "must be 'Metadata', 'Object', 'None', or empty")
        ])
    }
    rowObject = object
  }

  /// Returns the `pretty` query parameter. If it is absent, interactive user agents get indented output.
  private static func isPretty(_ query: QueryParameters, _ userAgent: ByteString) -> Bool {
    if let requested = query["pretty"], !requested.isEmpty {
      return ["1", "t", "T", "true", "TRUE", "True"].contains(requested)
    }
    return !userAgent.isEmpty && readers.contains { userAgent.hasPrefix($0) }
  }

  /// The `User-Agent` prefixes that get indented output by default.
  private static let readers = ["curl", "Wget", "Mozilla/5.0"]

  /// Returns the 406 error. `isKnown` is whether a media type was supported, but its parameters were not.
  private static func notAcceptable(
    _ encodings: [ObjectEncoding], _ target: Target, isKnown: Bool
  ) -> APIError {
    let plain = encodings.map(\.mediaType)
    let streams = encodings.filter { $0 != .yaml }.map { $0.mediaType + ";stream=watch" }
    if isKnown {
      let list = (target == .watch ? streams : plain).joined(separator: ", ")
      return APIError(
        406, "NotAcceptable", "only the following media types are accepted: \(list)")
    }
    let list = (target == .object ? plain : plain + streams).joined(separator: ", ")
    return APIError(
      406, "NotAcceptable", "406: Not Acceptable\n\nAvailable representations: \(list)", .init())
  }
}
