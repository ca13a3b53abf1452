internal import APIMachinery
internal import Documents
internal import Primitives

struct LimitRangeStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/LimitRange"] }
  var allowsCreateOnUpdate: Bool { true }

  var computedDefaults: DefaultFunctions {
    ["core.v1.LimitRangeItem": { item, _ in defaultLimits(&item) }]
  }

  var fieldRules: FieldRules { ["core.v1.LimitRangeItem": ["type": .custom]] }
  var typeChecks: TypeChecks { ["core.v1.LimitRangeSpec": { $0.checkLimitRange($1) }] }

  /// Derives a container's missing default limits and requests from the other bounds.
  private func defaultLimits(_ item: inout Value.Object) {
    guard item["type"] == "Container" else { return }
    func fill(_ field: ByteString, from other: ByteString) {
      guard let source = item[other]?.object else { return }
      var quantities = item[field]?.object ?? Value.Object()
      for member in source.members where quantities[member.name] == nil {
        quantities[member.name] = member.value
      }
      if !quantities.isEmpty { item[field] = .object(quantities) }
    }
    fill("default", from: "max")
    fill("defaultRequest", from: "default")
    fill("defaultRequest", from: "min")
  }
}

extension RuleChecker {
  mutating func checkLimitRange(_ spec: Value) {
    var seen: Set<ByteString> = []
    each("limits", of: spec) { checker, _, item in
      let type = item["type"]?.string ?? ""
      if !NameRules.isQualifiedName(type) {
        checker.check(item["type"], .qualifiedName, at: "type")
      } else if !["Pod", "Container", "PersistentVolumeClaim"].contains(type), !type.contains("/") {
        checker.invalid("type", .string(type), "must be a standard limit type or fully qualified")
      }
      if !seen.insert(type).inserted { checker.duplicate("type", .string(type)) }
      checker.checkLimits(item, type)
    }
  }

  private mutating func checkLimits(_ item: Value, _ type: ByteString) {
    let lists = ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"]
    var quantities: [ByteString: [ByteString: Quantity]] = [:]
    var names: Set<ByteString> = []
    for list in lists {
      for member in item[list]?.object?.members ?? [] {
        if type == "Pod", list.hasPrefix("default") {
          forbidden(list, "may not be specified when `type` is 'Pod'")
          break
        }
        names.insert(member.name)
        let text = member.value.string ?? ""
        quantities[list, default: [:]][member.name] = Quantity(text) ?? Quantity(saturating: text)
        // Third-party limit types, such as `openshift.io/Image`, limit more than container resources.
        let use: ResourceUse = type == "Pod" || type == "Container" ? .container : .any
        checkResourceName(member.name, use, at: "\(list)[\(member.name)]")
      }
    }
    if type == "PersistentVolumeClaim", quantities["min"]?["storage"] == nil,
      quantities["max"]?["storage"] == nil
    {
      required(
        "limits",
        "either minimum or maximum storage value is required, but neither was provided")
    }
    for name in names.sorted() { checkBounds(quantities.compactMapValues { $0[name] }, of: name) }
  }

  /// Checks that the values for one resource are consistent. `bounds` has them by field name.
  private mutating func checkBounds(_ bounds: [ByteString: Quantity], of name: ByteString) {
    // Each tuple has the lower bound, the upper bound, the field that an error names, and the value that it shows.
    let order = [
      ("min", "max", "min", "min"),
      ("min", "defaultRequest", "defaultRequest", "defaultRequest"),
      ("defaultRequest", "max", "defaultRequest", "defaultRequest"),
      ("defaultRequest", "default", "defaultRequest", "defaultRequest"),
      ("min", "default", "default", "min"), ("default", "max", "default", "max"),
    ]
    func title(_ field: ByteString) -> ByteString {
      field == "defaultRequest" ? "default request" : field
    }
    for (low, high, blamed, shown) in order {
      guard let less = bounds[low], let more = bounds[high], less.billionths > more.billionths
      else { continue }
      let upper = low == "defaultRequest" && high == "default" ? "default limit" : title(high)
      invalid(
        "\(blamed)[\(name)]", .string((shown == low ? less : more).canonical),
        "\(title(low)) value \(less.canonical) is greater than \(upper) value \(more.canonical)")
    }
    if let ratio = bounds["maxLimitRequestRatio"] {
      let (field, text) = ("maxLimitRequestRatio[\(name)]", ratio.canonical)
      if ratio.billionths < 1_000_000_000 {
        invalid(field, .string(text), "ratio \(text) is less than 1")
      }
      if let least = bounds["min"], let most = bounds["max"],
        case let spread = Double(most.billionths) / Double(least.billionths),
        Double(ratio.billionths) / 1e9 > spread
      {
        invalid(
          field, .string(text), "ratio \(text) is greater than max/min = \(Self.fixed(spread))")
      }
    }
    if Self.isHugePages(name) || name.contains("/") && !name.contains("kubernetes.io/"),
      let limit = bounds["default"], let request = bounds["defaultRequest"],
      limit.billionths != request.billionths
    {
      invalid(
        "defaultRequest[\(name)]", .string(request.canonical),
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
