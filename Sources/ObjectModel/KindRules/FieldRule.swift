internal import KeelsonAPIMachinery
package import KeelsonDocuments
public import KeelsonPrimitives

/// A constraint on the value of a single field.
public indirect enum FieldRule: Hashable, Sendable {
  /// The field is required and must not be an empty string.
  case present
  /// Disables the schema's constraints for the field, because a `TypeRule.check` validates it.
  case custom
  /// One of the given strings, or unset.
  case oneOf([ByteString])
  /// One of the given strings. An unset field is invalid.
  case alwaysOneOf([ByteString])
  /// A list whose elements are among the given strings. Errors name the list.
  case listOf([ByteString])
  /// Like `listOf`, but errors name the element.
  case eachOf([ByteString])
  case nonEmptyList
  case nonNegative
  case positive
  /// An integer in this closed range.
  case within(Int64, Int64)
  /// A scheduling weight from 1 to 100.
  case weight
  /// A required qualified name.
  case topologyKey
  /// A port number from 1 to 65535.
  case port
  /// Like `port`, but zero is reported as a missing value.
  case presentPort
  case portOrName
  /// At most 15 lower-case letters, digits and dashes, with a letter.
  case portName
  /// A DNS label (RFC 1123), or unset.
  case label
  /// A DNS label. An unset field is invalid.
  case alwaysLabel
  case labelValue
  /// A DNS subdomain (RFC 1123), or unset.
  case subdomain
  /// A DNS subdomain. An unset field is invalid.
  case alwaysSubdomain
  /// A name with an optional DNS subdomain prefix. An unset field is invalid.
  case qualifiedName
  /// A map with valid label keys and values.
  case labels
  case variableName
  /// A key of a ConfigMap or a Secret.
  case dataKey
  case absolutePath
  /// A relative path without `..` segments.
  case relativePath
  /// A path without `..` segments.
  case noBacksteps
  /// File permissions from 0 to 0777.
  case fileMode
  /// An IPv4 or IPv6 address. An unset field is invalid.
  case address
  /// A non-negative integer, or a percentage such as `25%`.
  case intOrPercent
  /// Like `intOrPercent`, but at most `100%`.
  case intOrCappedPercent

  /// Whether the rule reports an empty or absent string itself, which replaces the schema's `Required` error.
  var checksEmptyString: Bool {
    switch self {
    case .custom, .alwaysOneOf, .alwaysLabel, .alwaysSubdomain, .qualifiedName, .address,
      .topologyKey:
      true
    default: false
    }
  }

  /// Whether the rule must also run for an absent field.
  var rejectsAbsence: Bool {
    switch self {
    case .present, .nonEmptyList, .port, .presentPort, .portOrName, .positive, .weight: true
    default: checksEmptyString
    }
  }
}

extension RuleChecker {
  package mutating func check(_ value: Value?, _ rule: FieldRule, at field: ByteString) {
    switch rule {
    case .custom: break
    case .present:
      if Value.isMissing(value) { required(field) }
    case .oneOf(let supported):
      if let text = value?.string, !text.isEmpty, !supported.contains(text) {
        unsupported(field, value, supported)
      }
    case .alwaysOneOf(let supported):
      if !supported.contains(value?.string ?? "") { unsupported(field, value ?? "", supported) }
    case .listOf(let supported):
      for element in value?.elements ?? [] where !supported.contains(element.string ?? "") {
        unsupported(field, element, supported)
      }
    case .eachOf(let supported):
      for (index, element) in (value?.elements ?? []).enumerated()
      where !supported.contains(element.string ?? "") {
        unsupported("\(field)[\(index)]", element, supported)
      }
    case .nonEmptyList:
      if (value?.elements ?? []).isEmpty { required(field) }
    case .labels: checkLabels(MapView(raw: value ?? .null), at: field)
    case .topologyKey:
      if Value.isMissing(value) { required(field, "can not be empty") }
      check(value, .qualifiedName, at: field)
    case .presentPort, .portOrName, .port, .nonNegative, .positive, .within, .weight, .fileMode,
      .intOrPercent, .intOrCappedPercent:
      checkNumber(value, rule, at: field)
    default: checkText(value?.string ?? "", rule, at: field)
    }
  }

  private mutating func checkNumber(_ value: Value?, _ rule: FieldRule, at field: ByteString) {
    if let text = value?.string {
      switch rule {
      case .portOrName: invalid(field, text, NameRules.errorMessages(portName: text))
      case .intOrPercent, .intOrCappedPercent:
        checkPercent(text, isCapped: rule == .intOrCappedPercent, at: field)
      default: break
      }
      return
    }
    let number = value?.integerValue
    switch rule {
    case .presentPort where (number ?? 0) == 0: required(field)
    case .port, .portOrName, .presentPort:
      if !(1...65_535).contains(number ?? 0) {
        invalid(field, .integer(number ?? 0), "must be between 1 and 65535, inclusive")
      }
    case .nonNegative, .intOrPercent, .intOrCappedPercent:
      if let number, number < 0 {
        invalid(field, value, "must be greater than or equal to 0")
      }
    case .positive:
      if (number ?? 0) <= 0 { invalid(field, value ?? 0, "must be greater than zero") }
    case .within(let low, let high):
      if let number, !(low...high).contains(number) {
        invalid(field, value, "must be between \(low) and \(high), inclusive")
      }
    case .weight:
      if !(1...100).contains(number ?? 0) {
        invalid(field, value ?? 0, "must be in the range 1-100")
      }
    case .fileMode:
      if let number, !(0...0o777).contains(number) {
        invalid(
          field, value, "must be a number between 0 and 0777 (octal), both inclusive",
          hint: ": 420 is 0644")
      }
    default: break
    }
  }

  private mutating func checkPercent(_ text: ByteString, isCapped: Bool, at field: ByteString) {
    guard text.hasSuffix("%"), text.count > 1, text.dropLast().allSatisfy(\.isASCIIDigit) else {
      return invalid(
        field, .string(text),
        "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or "
          + "'93%', regex used for validation is '[0-9]+%')")
    }
    if isCapped, Int(text.dropLast()) ?? .max > 100 {
      invalid(field, .string(text), "must not be greater than 100%")
    }
  }

  private mutating func checkText(_ text: ByteString, _ rule: FieldRule, at field: ByteString) {
    if text.isEmpty, !rule.checksEmptyString { return }
    switch rule {
    case .portName: invalid(field, text, NameRules.errorMessages(portName: text))
    case .labelValue: invalid(field, text, NameRules.errorMessages(labelValue: text))
    case .label, .alwaysLabel: invalid(field, text, NameRules.errorMessages(label: text))
    case .subdomain, .alwaysSubdomain:
      invalid(field, text, NameRules.errorMessages(subdomain: text))
    case .qualifiedName: invalid(field, text, NameRules.errorMessages(qualifiedName: text))
    case .variableName:
      if !text.utf8.allSatisfy({ (0x20..<0x7f).contains($0) && $0 != 0x3d }) {
        invalid(
          field, .string(text),
          "a valid environment variable name must consist only of printable ASCII characters other "
            + "than '='")
      }
    case .dataKey: invalid(field, text, NameRules.errorMessages(dataKey: text))
    case .absolutePath:
      if !text.hasPrefix("/") { invalid(field, .string(text), "must be an absolute path") }
    case .relativePath:
      if text.hasPrefix("/") { invalid(field, .string(text), "must be a relative path") }
      checkText(text, .noBacksteps, at: field)
    case .noBacksteps:
      if text.contains(".."), text.split(separator: "/").contains("..") {
        invalid(field, .string(text), "must not contain '..'")
      }
    case .address:
      if !IPAddressText.isValid(text) {
        invalid(field, .string(text), IPAddressText.rule)
      }
    default: break
    }
  }

  /// Validates label keys and values. Errors name the whole map, as in kube-apiserver.
  package mutating func checkLabels(_ labels: MapView<ByteString>, at field: any FieldName) {
    for label in labels.object.members {
      invalid(field, label.name, NameRules.errorMessages(qualifiedName: label.name))
      if let text = label.value.string {
        invalid(field, text, NameRules.errorMessages(labelValue: text))
      }
    }
  }
}

extension FieldRule {
  package static let portProtocol = alwaysOneOf(["SCTP", "TCP", "UDP"])
}
