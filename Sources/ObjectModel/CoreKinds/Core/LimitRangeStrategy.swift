internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct LimitRangeStrategy: ResourceStrategy {
  typealias Object = LimitRange

  static let traits = KindTraits { $0.allowsCreateOnUpdate = true }

  static let typeRules: [TypeRule] = [
    // A container's missing default limits and requests follow from the other bounds.
    .computedDefaults(LimitRangeItem.self) { item, _ in
      guard item.type == "Container" else { return }
      item.default = filled(item.default, from: item.max)
      item.defaultRequest = filled(
        filled(item.defaultRequest, from: item.default), from: item.min)
    },
    .fields(LimitRangeItem.self, rules: [\.type: .custom]),
    .check(LimitRangeSpec.self) { $0.checkLimitRange($1) },
  ]

  private static func filled(_ quantities: MapView<Value>, from other: MapView<Value>) -> MapView<
    Value
  > {
    other.reduce(into: quantities) { if $0[$1.key] == nil { $0[$1.key] = $1.value } }
  }
}

extension RuleChecker {
  private typealias Bound = KeyPath<LimitRangeItem, MapView<Value>>

  mutating func checkLimitRange(_ spec: LimitRangeSpec) {
    var seen: Set<ByteString> = []
    each(\.limits, of: spec) { checker, _, item in
      let type = item.type
      if !NameRules.isQualifiedName(type) {
        checker.check(\.type, of: item, .qualifiedName)
      } else if !["Pod", "Container", "PersistentVolumeClaim"].contains(type), !type.contains("/") {
        checker.invalid(
          \LimitRangeItem.type, type.raw, "must be a standard limit type or fully qualified")
      }
      if !seen.insert(type).inserted { checker.duplicate(\LimitRangeItem.type, type.raw) }
      checker.checkLimits(item, type)
    }
  }

  private mutating func checkLimits(_ item: LimitRangeItem, _ type: ByteString) {
    var quantities: [ByteString: [Bound: Quantity]] = [:]
    for list: Bound in [\.max, \.min, \.default, \.defaultRequest, \.maxLimitRequestRatio] {
      for (name, value) in item[keyPath: list] {
        if type == "Pod", list == \.default || list == \.defaultRequest {
          forbidden(list, "may not be specified when `type` is 'Pod'")
          break
        }
        let text = value.string ?? ""
        quantities[name, default: [:]][list] = Quantity(text) ?? Quantity(saturating: text)
        // Third-party limit types, such as `openshift.io/Image`, limit more than container resources.
        let use: ResourceUse = type == "Pod" || type == "Container" ? .container : .any
        checkResourceName(name, use, at: "\(list)[\(name)]")
      }
    }
    let storage = quantities["storage"] ?? [:]
    if type == "PersistentVolumeClaim", storage[\.min] == nil, storage[\.max] == nil {
      required(
        \LimitRangeSpec.limits,
        "either minimum or maximum storage value is required, but neither was provided")
    }
    for (name, bounds) in quantities.sorted(by: { $0.key < $1.key }) {
      checkBounds(bounds, of: name)
    }
  }

  /// Checks that the values for one resource are consistent. `bounds` has them by field.
  private mutating func checkBounds(_ bounds: [Bound: Quantity], of name: ByteString) {
    // Each tuple has the lower bound, the upper bound, the field that an error names, and the value that it shows.
    let order: [(Bound, Bound, Bound, Bound)] = [
      (\.min, \.max, \.min, \.min),
      (\.min, \.defaultRequest, \.defaultRequest, \.defaultRequest),
      (\.defaultRequest, \.max, \.defaultRequest, \.defaultRequest),
      (\.defaultRequest, \.default, \.defaultRequest, \.defaultRequest),
      (\.min, \.default, \.default, \.min), (\.default, \.max, \.default, \.max),
    ]
    func title(_ field: Bound) -> ByteString {
      field == \.defaultRequest ? "default request" : field.fieldPath
    }
    for (low, high, blamed, shown) in order {
      guard let less = bounds[low], let more = bounds[high], less.billionths > more.billionths
      else { continue }
      let upper = low == \.defaultRequest && high == \.default ? "default limit" : title(high)
      invalid(
        "\(blamed)[\(name)]", .string((shown == low ? less : more).canonical),
        "\(title(low)) value \(less.canonical) is greater than \(upper) value \(more.canonical)")
    }
    if let ratio = bounds[\.maxLimitRequestRatio] {
      let (field, text) = ("\(\LimitRangeItem.maxLimitRequestRatio)[\(name)]", ratio.canonical)
      if ratio.billionths < 1_000_000_000 {
        invalid(field, .string(text), "ratio \(text) is less than 1")
      }
      if let least = bounds[\.min], let most = bounds[\.max],
        case let spread = Double(most.billionths) / Double(least.billionths),
        Double(ratio.billionths) / 1e9 > spread
      {
        invalid(
          field, .string(text), "ratio \(text) is greater than max/min = \(Self.fixed(spread))")
      }
    }
    if Self.isHugePages(name) || !Self.isNative(name),
      let limit = bounds[\.default], let request = bounds[\.defaultRequest],
      limit.billionths != request.billionths
    {
      invalid(
        \LimitRangeItem.defaultRequest[name], .string(request.canonical),
        "default value \(limit.canonical) must equal to defaultRequest value \(request.canonical) in \(name)"
      )
    }
  }

  /// Formats a number with six decimals, like `%f`.
  private static func fixed(_ number: Double) -> ByteString {
    guard let millionths = Int128(exactly: (abs(number) * 1e6).rounded()) else { return "-Inf" }
    let fraction = ByteString(millionths % 1_000_000 + 1_000_000).dropFirst()
    return "\(number < 0 ? "-" : "")\(millionths / 1_000_000).\(fraction)"
  }
}
