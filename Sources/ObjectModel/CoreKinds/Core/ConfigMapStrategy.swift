internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct ConfigMapStrategy: ResourceStrategy {
  typealias Object = ConfigMap

  func validateUpdate(from old: ConfigMap, to new: ConfigMap, _ checker: inout RuleChecker) {
    checker.checkImmutableData(old, new)
  }

  static let typeRules: [TypeRule] = [.check(ConfigMap.self) { $0.checkConfigMap($1) }]
}

extension RuleChecker {
  /// Validates the update of a ConfigMap or a Secret.
  mutating func checkImmutableData(_ old: ConfigMap, _ new: ConfigMap) {
    guard old.immutable == true else { return }
    for field: ConfigMap.Field in [\.immutable, \.data, \.binaryData] where old[field] != new[field]
    {
      forbidden(field, "field is immutable when `immutable` is set")
    }
  }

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
  static let cells: [ByteString: CellOf<ConfigMap>] = [
    "Data": { map, _ in ByteString(map.data.count + map.binaryData.count) }
  ]
}
