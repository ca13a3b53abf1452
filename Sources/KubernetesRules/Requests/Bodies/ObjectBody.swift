public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonSerialization

/// A decoded request body: an object of the kind that the request's path implies.
public struct ObjectBody: Hashable, Sendable {
  /// The object without unknown fields.
  public var object: Value
  /// The `Warning` headers for unknown and duplicate fields.
  public var warnings: [ByteString] = []

  public static let bytesMax = 3 * 1024 * 1024

  public static let limits: DocumentLimits = {
    var limits = DocumentLimits()
    limits.bytes = bytesMax
    return limits
  }()

  /// The kinds that exist in several API versions with the same protobuf message.
  private static let shared: Set<ByteString> = ["DeleteOptions", "Eviction"]

  /// Decodes a request body.
  /// - Parameter kind: the expected kind, which is also the default for a missing `kind` or `apiVersion`.
  /// - Parameter validation: how unknown and duplicate fields are handled.
  public init(
    _ bytes: Bytes, _ encoding: ObjectEncoding = .json, as kind: GroupVersionKind,
    kinds: ResourceTable, validation: ValidationMode = .warn
  ) throws(APIError) {
    guard bytes.count <= Self.bytesMax else { throw .tooLarge(bytesMax: Self.bytesMax) }
    try WorkBudget.require(steps: bytes.count)
    let plain: Value? =
      switch encoding {
      case .json: Self.plain(bytes, as: kind, kinds)
      case .protobuf: Value(protobuf: bytes, fastPath: kind)
      case .yaml: nil
      }
    if let plain {
      object = plain
    } else {
      self = try WorkBudget.run { () throws(APIError) in
        try ObjectBody(validating: bytes, encoding, as: kind, kinds: kinds, validation)
      }
    }
  }

  /// Decodes a body on the slow path, which reports errors and warnings.
  init(
    validating bytes: Bytes, _ encoding: ObjectEncoding, as kind: GroupVersionKind,
    kinds: ResourceTable, _ validation: ValidationMode
  ) throws(APIError) {
    var duplicates: [ByteString] = []
    let written = try Self.written(bytes, encoding, as: kind, &duplicates)
    let named = try Self.named(written, bytes, as: kind)
    try Self.check(named, of: written, is: kind, kinds: kinds)
    guard let type = kinds.schema.type(kind) else {
      object = written.value
      return
    }
    var reader = FieldReader()
    do throws(FieldReader.Failure) {
      object = try reader.read(written, as: type)
    } catch {
      throw Self.unusable(named, as: kind, error.message)
    }
    // Unknown fields in protobuf are dropped silently.
    let messages = duplicates + reader.strictMessages
    if encoding != .protobuf, !messages.isEmpty {
      switch validation {
      case .strict:
        throw Self.unusable(
          named, as: kind,
          "strict decoding error: " + messages.joined(separator: ", "))
      case .warn: warnings = messages
      case .ignore: break
      }
    }
    object = object.with("apiVersion", .string(kind.apiVersion)).with("kind", .string(kind.kind))
  }

  /// Decodes JSON on the fast path; nil if the body needs the slow path, which reports errors and warnings.
  static func plain(
    _ bytes: Bytes, as kind: GroupVersionKind, _ kinds: ResourceTable
  ) -> Value? {
    guard let type = kinds.schema.type(kind),
      case .object(var members)? = type.isCustom
        ? plain(custom: bytes, type) : Value(json: bytes, fastPath: type)
    else { return nil }
    for (name, wanted) in [("apiVersion", kind.apiVersion), ("kind", kind.kind)] {
      switch members[name] {
      case nil: members[name] = .string(wanted)
      case .string(let text)? where text == wanted: break
      default: return nil
      }
    }
    return .object(members)
  }

  private static func plain(custom bytes: Bytes, _ type: SchemaType) -> Value? {
    var reader = FieldReader()
    let object = Value(plainJSON: bytes).flatMap { try? reader.read(parsed: $0, as: type) }
    return reader.strictMessages.isEmpty && !WorkBudget.isExceeded ? object : nil
  }

  private static func written(
    _ bytes: Bytes, _ encoding: ObjectEncoding, as kind: GroupVersionKind,
    _ duplicates: inout [ByteString]
  ) throws(APIError) -> OrderedValue {
    let errorMessage: ByteString
    switch encoding {
    case .json:
      do throws(SyntaxError) {
        return try OrderedValue(json: bytes, limits: limits)
      } catch {
        errorMessage =
          "couldn't get version/kind; json parse error: "
          + (JSONErrorMessage.text(bytes) ?? error.message)
      }
    case .yaml:
      do throws(SyntaxError) {
        return try OrderedValue(yaml: bytes, limits: limits, duplicates: &duplicates)
      } catch {
        errorMessage = "yaml: line \(error.position.line): \(error.message)"
      }
    case .protobuf where !bytes.starts(with: StorageEnvelope.prefix):
      errorMessage =
        "provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]"
    case .protobuf:
      do throws(CodecError) {
        let value = try ObjectCodec.decode(renamed(bytes, as: kind)).value
        // The decoder counts only messages, but a CRD or a raw extension must also be readable as JSON.
        if limits.allow(value) { return OrderedValue(value) }
        errorMessage = "the object has more than \(limits.depth) levels or \(limits.nodes) values"
      } catch {
        errorMessage = "\(error)"
      }
    }
    throw .badRequest(
      "the object provided is unrecognized (must be of type \(kind.kind)): \(errorMessage) "
        + "(\(summary(bytes)))")
  }

  /// Rewrites the protobuf envelope of a kind in `shared` to the expected API version.
  private static func renamed(
    _ bytes: Bytes, as kind: GroupVersionKind
  ) throws(CodecError) -> Bytes {
    let envelope = try StorageEnvelope(bytes)
    guard shared.contains(kind.kind), envelope.kind.kind == kind.kind else { return bytes }
    var renamed: Bytes = []
    ProtobufEnvelope.append(kind, count: envelope.content.count, to: &renamed)
    renamed += bytes[envelope.content]
    ProtobufEnvelope.appendEnd(to: &renamed)
    return renamed
  }

  /// Returns the start of an undecodable body for an error message: JSON as text, anything else in hexadecimal.
  private static func summary(_ bytes: Bytes) -> ByteString {
    if bytes.isEmpty { return "<empty>" }
    let start = bytes.prefix(30)
    let text =
      bytes[0] == UInt8(ascii: "{")
      ? ByteString(decoding: start)
      : start.map { ($0 < 16 ? "0" : "") + ByteString($0, radix: 16) }.joined()
    return start.count < bytes.count ? text + " ..." : text
  }

  /// Returns the body's `apiVersion` and `kind`, each defaulting to the expected value.
  private static func named(
    _ written: OrderedValue, _ bytes: Bytes, as kind: GroupVersionKind
  ) throws(APIError) -> GroupVersionKind {
    func text(_ name: ByteString, or missing: ByteString) throws(APIError) -> ByteString {
      switch written[name] {
      case nil, .scalar(.null)?, .scalar(.string(""))?: return missing
      case .scalar(.string(let text))?: return text
      case let other?:
        throw .badRequest(
          "the object provided is unrecognized (must be of type \(kind.kind)): couldn't get "
            + "version/kind; json parse error: json: cannot unmarshal "
            + "\(FieldReader.name(of: other)) into Go struct field .\(name) of type string "
            + "(\(summary(bytes)))")
      }
    }
    return GroupVersionKind(
      apiVersion: try text("apiVersion", or: kind.apiVersion),
      kind: try text("kind", or: kind.kind))
  }

  private static func unusable(
    _ named: GroupVersionKind, as kind: GroupVersionKind, _ message: ByteString
  ) -> APIError {
    let version = named.apiVersion.split(separator: "/").last ?? ""
    return .badRequest(
      "\(named.kind) in version \"\(version)\" cannot be handled as a \(kind.kind): \(message)")
  }

  private static func check(
    _ named: GroupVersionKind, of written: OrderedValue, is kind: GroupVersionKind,
    kinds: ResourceTable
  ) throws(APIError) {
    if named == kind { return }
    // kube-apiserver decodes a custom resource whatever its kind, and then validates that field.
    let isCustom = kinds.schema.type(kind)?.isCustom == true
    if isCustom, named.apiVersion == kind.apiVersion {
      let cause = FieldError.invalid("kind", .string(named.kind), "must be \(kind.kind)")
      let name = written.value[path: "metadata", "name"]?.string ?? ""
      let group = ResourceTable.groupAndVersion(kind.apiVersion).group
      throw .invalid(group: group, kind: named.kind, name: name, [cause])
    }
    if isCustom || named.kind == kind.kind && !shared.contains(kind.kind) {
      throw .badRequest(
        "the API version in the data (\(named.apiVersion)) does not match the expected API version "
          + "(\(kind.apiVersion))")
    }
    if let errorMessage = errorMessage(about: named, as: kind, kinds) {
      throw unusable(named, as: kind, errorMessage)
    }
  }

  /// Returns why an object of the kind `named` cannot be handled as `kind`; nil if the kinds have the same name.
  public static func errorMessage(
    about named: GroupVersionKind, as kind: GroupVersionKind, _ kinds: ResourceTable
  ) -> ByteString? {
    if named.kind == kind.kind { return nil }
    guard kinds.schema.type(named) != nil else {
      return
        "no kind \"\(named.kind)\" is registered for version \"\(named.apiVersion)\" in scheme "
        + "\"pkg/api/legacyscheme/scheme.go:30\""
    }
    let version = named.apiVersion.split(separator: "/").last ?? ""
    let group = kind.apiVersion.split(separator: "/").dropLast().first ?? "core"
    return "converting (\(version).\(named.kind)) to (\(group.prefix { $0 != "." }).\(kind.kind)): "
      + "unknown conversion"
  }
}

extension ObjectBody {
  /// Returns the kind that the body of a request must have.
  public static func bodyKind(
    of type: ResourceType, version: ByteString, subresource: ByteString?
  ) -> GroupVersionKind {
    switch subresource {
    case "scale": GroupVersionKind(apiVersion: "autoscaling/v1", kind: "Scale")
    case "binding": GroupVersionKind(apiVersion: "v1", kind: "Binding")
    case "eviction": GroupVersionKind(apiVersion: "policy/v1", kind: "Eviction")
    case "token": GroupVersionKind(apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest")
    case "attach": GroupVersionKind(apiVersion: "v1", kind: "PodAttachOptions")
    case "exec": GroupVersionKind(apiVersion: "v1", kind: "PodExecOptions")
    case "portforward": GroupVersionKind(apiVersion: "v1", kind: "PodPortForwardOptions")
    case "proxy": GroupVersionKind(apiVersion: "v1", kind: type.kind + "ProxyOptions")
    default: GroupVersionKind(apiVersion: type.apiVersion(version), kind: type.kind)
    }
  }
}
