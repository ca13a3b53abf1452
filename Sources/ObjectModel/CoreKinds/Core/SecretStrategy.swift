internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct SecretStrategy: SelectorStrategy {
  typealias Object = Secret

  static let traits = KindTraits {
    $0.defaultsWholeObjects = true
    $0.warnsOnEveryUpdate = true
  }
  static let immutableFields: [Object.Field] = [\.type]

  /// Merges the write-only `stringData` into `data`, overwriting keys that both have.
  func normalize(_ secret: Secret) -> Secret {
    var (secret, data) = (secret, secret.data)
    for (key, text) in secret.stringData {
      data[key] = ByteString(Base64.encoded(Array(text.utf8)))
    }
    if secret[\.stringData]?.object != nil { secret[\.data] = data.raw }
    secret.stringData = [:]
    return secret
  }

  func validateUpdate(from old: Secret, to new: Secret, _ checker: inout RuleChecker) {
    checker.checkImmutableData(old.as(ConfigMap.self), new.as(ConfigMap.self))
  }

  func warnings(for secret: Secret, replacing old: Secret?) -> [ByteString] {
    guard secret.type == "kubernetes.io/tls" else { return [] }
    let certificate = Base64.decoded(secret.data["tls.crt"] ?? "") ?? []
    let hasData = !PEMBlock.all(in: certificate).isEmpty
    return hasData ? [] : ["tls: failed to find any PEM data in certificate input"]
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    selectable(\.type)
  }

  static let typeRules: [TypeRule] = [
    .defaults(Secret.self, values: [\.type: "Opaque"]),
    .check(Secret.self) { $0.checkSecret($1) },
  ]
}

extension RuleChecker {
  /// The required data keys of each Secret type.
  private static let secretKeys: [ByteString: [ByteString]] = [
    "kubernetes.io/tls": ["tls.crt", "tls.key"], "kubernetes.io/ssh-auth": ["ssh-privatekey"],
    "kubernetes.io/dockerconfigjson": [".dockerconfigjson"],
    "kubernetes.io/dockercfg": [".dockercfg"],
  ]

  mutating func checkSecret(_ secret: Secret) {
    let (data, type, field) = (secret.data, secret.type, \Secret.data)
    for (key, _) in data { checkDataKey(key, in: field) }
    if data.reduce(0, { $0 + Base64.byteCount($1.value) }) > Self.dataBytesMax {
      tooLong(field, bytesMax: Self.dataBytesMax)
    }
    for key in Self.secretKeys[type] ?? [] {
      guard let text = data.object[key]?.string, !text.isEmpty || key != "ssh-privatekey" else {
        required("\(field)[\(key)]")
        continue
      }
      if type.hasPrefix("kubernetes.io/dockerc") { checkCredentials(text, at: "\(field)[\(key)]") }
    }
    switch type {
    case "kubernetes.io/basic-auth" where data["username"] == nil && data["password"] == nil:
      required(\Secret.data["username"])
      required(\Secret.data["password"])
    case "kubernetes.io/service-account-token":
      let annotation = "kubernetes.io/service-account.name"
      if secret.metadata.annotations[annotation] ?? "" == "" {
        required(\Secret.metadata.annotations[annotation])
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

extension SecretStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<Secret>] = [
    "Type": { secret, _ in Cells.text(secret.type, or: "Opaque") },
    "Data": { secret, _ in ByteString(secret.data.count) },
  ]
}
