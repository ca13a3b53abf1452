public import APIMachinery

/// How objects are written in requests and answers.
public enum ObjectEncoding: Hashable, Sendable {
  /// Text (RFC 8259).
  case json
  /// Text in which people write manifests.
  case yaml
  /// The binary form of Kubernetes' own kinds.
  case protobuf

  /// Those that a kind has, the usual one first.
  /// - Parameter isCustom: whether a stored definition makes the kind, which then has no binary form.
  public static func all(isCustom: Bool) -> [ObjectEncoding] {
    isCustom ? texts : everything
  }

  private static let texts: [ObjectEncoding] = [.json, .yaml]
  private static let everything: [ObjectEncoding] = [.json, .yaml, .protobuf]

  var subtype: String {
    switch self {
    case .json: "json"
    case .yaml: "yaml"
    case .protobuf: "vnd.kubernetes.protobuf"
    }
  }

  /// As headers name it.
  public var mediaType: String {
    switch self {
    case .json: "application/json"
    case .yaml: "application/yaml"
    case .protobuf: "application/vnd.kubernetes.protobuf"
    }
  }

  /// The one that a request's `Content-Type` names; nothing means JSON.
  /// - Parameter isCustom: whether a stored definition makes the kind.
  public init(contentType: String, isCustom: Bool = false) throws(APIError) {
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
