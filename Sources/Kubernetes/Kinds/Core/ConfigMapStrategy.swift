internal import APIMachinery
internal import Documents
internal import Primitives

struct ConfigMapStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/ConfigMap"] }
  var cells: [ByteString: Cell] { Cells.configMapCells }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    validateImmutableData(old, new)
  }

  var typeChecks: TypeChecks { ["core.v1.ConfigMap": { $0.checkConfigMap($1) }] }
}

extension RuleChecker {
  mutating func checkConfigMap(_ map: Value) {
    let texts = map["data"]?.object?.members ?? []
    let binaries = map["binaryData"]?.object?.members ?? []
    for (field, members) in [("data", texts), ("binaryData", binaries)] {
      for member in members { checkDataKey(member.name, in: field) }
    }
    if !binaries.isEmpty {
      let names = Set(binaries.map(\.name))
      for member in texts where names.contains(member.name) {
        invalid(
          "data[\(member.name)]", .string(member.name), "duplicate of key present in binaryData")
      }
    }
    let bytes =
      texts.reduce(0) { $0 + ($1.value.string?.utf8.count ?? 0) }
      + binaries.reduce(0) { $0 + Base64.byteCount($1.value.string ?? "") }
    // kube-apiserver reports this error with an empty field path, which prints as `[]`.
    if bytes > Self.dataBytesMax { tooLong("[]", bytesMax: Self.dataBytesMax) }
  }

  /// The limit on the total size of the values in a ConfigMap or a Secret.
  static let dataBytesMax = 1024 * 1024

  mutating func checkDataKey(_ name: ByteString, in field: ByteString) {
    let errorMessages = NameRules.errorMessages(dataKey: name)
    if !errorMessages.isEmpty { invalid("\(field)[\(name)]", name, errorMessages) }
  }
}

extension Cells {
  fileprivate static let configMapCells: [ByteString: Cell] = [
    "Data": { object, _ in
      ByteString((object["data"]?.object?.count ?? 0) + (object["binaryData"]?.object?.count ?? 0))
    }
  ]
}
