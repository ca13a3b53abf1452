internal import APIMachinery
internal import Certificates
internal import Documents
internal import Primitives

struct SecretStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/Secret"] }
  var cells: [ByteString: Cell] { Cells.secretCells }
  var warnsOnEveryUpdate: Bool { true }
  var immutableFields: [ImmutableField<Value>] { [.init("type")] }

  /// Merges the write-only `stringData` into `data`, overwriting keys that both have.
  func normalize(_ object: Value) -> Value {
    guard case .object(var secret) = object else { return object }
    if let strings = secret["stringData"]?.object {
      var data = secret["data"]?.object ?? Value.Object()
      for member in strings.members {
        data[member.name] = .string(
          ByteString(Base64.encoded(Array((member.value.string ?? "").utf8))))
      }
      secret["data"] = .object(data)
    }
    secret["stringData"] = nil
    return .object(secret)
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    validateImmutableData(old, new)
  }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    guard object["type"] == "kubernetes.io/tls" else { return [] }
    let certificate = Base64.decoded(ByteString(object.string("data", "tls.crt"))) ?? []
    let hasData = !PEMBlock.all(in: certificate).isEmpty
    return hasData ? [] : ["tls: failed to find any PEM data in certificate input"]
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    selectable("type")
  }

  var defaults: DefaultValues { ["core.v1.Secret": ["type": "Opaque"]] }
  var typeChecks: TypeChecks { ["core.v1.Secret": { $0.checkSecret($1) }] }
}

extension RuleChecker {
  /// The required data keys of each Secret type.
  private static let secretKeys: [ByteString: [ByteString]] = [
    "kubernetes.io/tls": ["tls.crt", "tls.key"], "kubernetes.io/ssh-auth": ["ssh-privatekey"],
    "kubernetes.io/dockerconfigjson": [".dockerconfigjson"],
    "kubernetes.io/dockercfg": [".dockercfg"],
  ]

  mutating func checkSecret(_ secret: Value) {
    let data = secret["data"]?.object ?? Value.Object()
    for member in data.members { checkDataKey(member.name, in: "data") }
    if data.members.reduce(0, { $0 + Base64.byteCount(ByteString($1.value.string ?? "")) })
      > Self.dataBytesMax
    {
      tooLong("data", bytesMax: Self.dataBytesMax)
    }
    let type = secret["type"]?.string ?? ""
    for key in Self.secretKeys[type] ?? [] {
      guard let text = data[key]?.string, !text.isEmpty || key != "ssh-privatekey" else {
        required("data[\(key)]")
        continue
      }
      if type.hasPrefix("kubernetes.io/dockerc") { checkCredentials(text, at: "data[\(key)]") }
    }
    switch type {
    case "kubernetes.io/basic-auth" where data["username"] == nil && data["password"] == nil:
      required("data[username]")
      required("data[password]")
    case "kubernetes.io/service-account-token":
      let annotation = "kubernetes.io/service-account.name"
      if Value.isMissing(secret[path: "metadata", "annotations", annotation]) {
        required("metadata.annotations[\(annotation)]")
      }
    default: break
    }
  }

  private mutating func checkCredentials(_ text: ByteString, at field: ByteString) {
    let bytes = Base64.decoded(text) ?? []
    let type: ByteString? =
      switch try? Value(json: bytes) {
      case .array?: "array"
      case .string?: "string"
      case .bool?: "bool"
      case .integer?, .number?: "number"
      default: nil
      }
    let mismatch = type.map {
      "json: cannot unmarshal \($0) into Go value of type map[string]interface {}"
    }
    guard let errorMessage = mismatch ?? JSONErrorMessage.text(bytes) else { return }
    report(.invalid, field, "Invalid value: \"<secret contents redacted>\": \(errorMessage)")
  }
}

extension Cells {
  fileprivate static let secretCells: [ByteString: Cell] = [
    "Type": { object, _ in object.string("type", or: "Opaque") },
    "Data": { object, _ in ByteString(object["data"]?.object?.count ?? 0) },
  ]
}
