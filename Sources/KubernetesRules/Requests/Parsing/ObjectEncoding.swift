public import KeelsonAPIMachinery
public import KeelsonPrimitives

/// The serialization format of a request or response body.
public enum ObjectEncoding: Hashable, Sendable {
  case json
  case yaml
  case protobuf

  /// Returns the formats that a kind supports, the default first. Custom resources do not support protobuf.
  public static func all(isCustom: Bool) -> [ObjectEncoding] {
    isCustom ? texts : everything
  }

  private static let texts: [ObjectEncoding] = [.json, .yaml]
  private static let everything: [ObjectEncoding] = [.json, .yaml, .protobuf]

  var subtype: ByteString {
    switch self {
    case .json: "json"
    case .yaml: "yaml"
    case .protobuf: "vnd.kubernetes.protobuf"
    }
  }

  public var mediaType: ByteString {
    switch self {
    case .json: "application/json"
    case .yaml: "application/yaml"
    case .protobuf: "application/vnd.kubernetes.protobuf"
    }
  }

  /// Parses a request's `Content-Type`. An empty header means JSON.
  public init(contentType: ByteString, isCustom: Bool = false) throws(APIError) {
    let supported = Self.all(isCustom: isCustom)
    if let encoding = supported.first(where: { $0.mediaType == contentType }) {
      self = encoding
      return
    }
    let name = MediaRange.name(ofContent: contentType)
    guard let encoding = name.isEmpty ? .json : supported.first(where: { $0.mediaType == name })
    else {
      throw .unsupportedMediaType(accepted: supported.map(\.mediaType))
    }
    self = encoding
  }
}
