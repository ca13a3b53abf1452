internal import APIMachinery
internal import APITypes
internal import Documents
internal import Primitives

struct ConfigMapStrategy: ResourceStrategy {
  typealias Object = ConfigMap

  var kinds: [ByteString] { ["/ConfigMap"] }

  func validateUpdate(from old: ConfigMap, to new: ConfigMap) -> [FieldError] {
    validateImmutableData(old, new)
  }

  var typeRules: [TypeRule] { [.check(ConfigMap.self) { $0.checkConfigMap($1) }] }
}

extension ResourceStrategy {
  /// Validates the update of a ConfigMap or a Secret.
  func validateImmutableData(_ old: ConfigMap, _ new: ConfigMap) -> [FieldError] {
    guard old.immutable == true else { return [] }
    let fields: [ConfigMap.Field] = [\.immutable, \.data, \.binaryData]
    return fields.filter { old[$0] != new[$0] }.flatMap {
      forbiddenUpdate($0, "field is immutable when `immutable` is set")
    }
  }
}

extension RuleChecker {
  mutating func checkConfigMap(_ map: ConfigMap) {
    let (texts, binaries) = (map.data, map.binaryData)
    for (key, _) in texts { checkDataKey(key, in: \ConfigMap.data) }
    for (key, _) in binaries { checkDataKey(key, in: \ConfigMap.binaryData) }
    for (key, _) in binaries where texts[key] != nil {
      invalid(\ConfigMap.data[key], key.raw, "duplicate of key present in binaryData")
    }
    let bytes =
      texts.reduce(0) { $0 + $1.value.utf8.count }
      + binaries.reduce(0) { $0 + Base64.byteCount($1.value) }
    // kube-apiserver reports this error with an empty field path, which prints as `[]`.
    if bytes > Self.dataBytesMax { tooLong("[]", bytesMax: Self.dataBytesMax) }
  }

  /// The limit on the total size of the values in a ConfigMap or a Secret.
  static let dataBytesMax = 1024 * 1024

  mutating func checkDataKey(_ name: ByteString, in field: AnyKeyPath) {
    let errorMessages = NameRules.errorMessages(dataKey: name)
    if !errorMessages.isEmpty { invalid("\(field)[\(name)]", name, errorMessages) }
  }
}

extension ConfigMapStrategy: TableStrategy {
  var cells: [ByteString: CellOf<ConfigMap>] {
    ["Data": { map, _ in ByteString(map.data.count + map.binaryData.count) }]
  }
}
