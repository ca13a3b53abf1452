public import APIMachinery
internal import Documents
public import Requests

/// The form of an answer that a client and the server agree on.
public struct ResponseFormat: Hashable, Sendable {
  /// What the answer is about objects.
  public enum Shape: Hashable, Sendable {
    /// The objects.
    case whole
    /// A table with a row for each object; with the version of the table's kind.
    case table(apiVersion: String)
    /// What all objects have; with the version of that kind.
    case metadata(apiVersion: String)
    /// The same, for a list.
    case metadataList(apiVersion: String)

    /// Whether it is a table.
    public var isTable: Bool { if case .table = self { true } else { false } }
  }

  /// What a table says of each object besides its cells.
  public enum RowObject: String, Hashable, Sendable {
    /// Nothing.
    case none = "None"
    /// What all objects have.
    case metadata = "Metadata"
    /// The object.
    case whole = "Object"
  }

  /// What is asked for.
  public enum Target: Hashable, Sendable {
    /// One object.
    case object
    /// Several objects.
    case list
    /// Changes of objects.
    case watch
  }

  /// How it is written.
  public var encoding: ObjectEncoding
  /// What it says of the objects.
  public var shape = Shape.whole
  /// What the rows of a table carry.
  public var rowObject = RowObject.metadata
  /// Whether it is laid out for people.
  public var isPretty = false
  /// Whether it is a stream of events.
  var isStream = false

  /// A plain form.
  public init(_ encoding: ObjectEncoding) { self.encoding = encoding }

  /// Whether objects are answered whole, as JSON without spaces.
  var isPlain: Bool { encoding == .json && !isPretty && shape == .whole }

  /// The header `Content-Type` of the answer.
  public var contentType: String {
    isStream && encoding == .protobuf ? encoding.mediaType + ";stream=watch" : encoding.mediaType
  }

  /// Chooses the form that a client wants most, of those that there are.
  /// - Parameter accept: the header; empty if there is none.
  /// - Parameter isCustom: whether a stored definition makes the kind: such objects have no binary form.
  /// - Throws: if there is none that the client takes.
  public init(
    accept: String, _ query: QueryParameters, userAgent: String = "", for target: Target,
    isCustom: Bool = false
  ) throws(APIError) {
    let encodings = ObjectEncoding.all(isCustom: isCustom)
    var chosen: ResponseFormat?
    // Most clients name a plain form first, and nothing comes before that.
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
          guard let form = ResponseFormat(encoding, range.parameters) else { continue }
          chosen = form
          break search
        }
      }
    }
    // A stream has no form for people.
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

  /// Nil if the form cannot be had with these parameters.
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

  private mutating func readRowObject(_ text: String) throws(APIError) {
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

  /// What `pretty` says in the query, or else whether a person seems to read the answer.
  private static func isPretty(_ query: QueryParameters, _ userAgent: String) -> Bool {
    if let asked = query["pretty"], !asked.isEmpty {
      return ["1", "t", "T", "true", "TRUE", "True"].contains(asked)
    }
    return !userAgent.isEmpty && readers.contains { userAgent.hasPrefix($0) }
  }

  /// Programs with which people read answers themselves.
  private static let readers = ["curl", "Wget", "Mozilla/5.0"]

  /// - Parameter isKnown: whether the client takes one of the forms, but not with what it asks besides.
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
