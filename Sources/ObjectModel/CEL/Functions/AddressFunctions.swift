internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The CEL functions for IP addresses and CIDR ranges.
///
/// Source: "Kubernetes IP address library" and "Kubernetes CIDR library" in
/// https://kubernetes.io/docs/reference/using-api/cel.
enum AddressFunctions {
  static let all: [Function] = addresses + ranges + containment

  private static let addresses: [Function] = [
    Function("ip(string) -> net.IP") { .extended(.address(try address($0, 0, &$1))) },
    Function("isIP(string) -> bool") { .bool((try? address($0, 0, &$1)) != nil) },
    Function("ip.isCanonical(string) -> bool") { values, frame in
      .bool(try address(values, 0, &frame).text == values.string(0))
    },
    Function("(net.IP).family() -> int") { values, frame in
      .int(try address(values, 0, &frame).isVersion6 ? 6 : 4)
    },
    test("isUnspecified") { $0.bits == 0 }, test("isLoopback") { $0.isLoopback },
    test("isLinkLocalMulticast") { $0.isLinkLocalMulticast },
    test("isLinkLocalUnicast") { $0.isLinkLocalUnicast },
    test("isGlobalUnicast") { $0.isGlobalUnicast },
  ]

  private static let ranges: [Function] = [
    Function("cidr(string) -> net.CIDR") { .extended(.range(try range($0, 0, &$1))) },
    Function("isCIDR(string) -> bool") { .bool((try? range($0, 0, &$1)) != nil) },
    Function("(net.CIDR).ip() -> net.IP") { values, frame in
      .extended(.address(try range(values, 0, &frame).address))
    },
    Function("(net.CIDR).masked() -> net.CIDR") { values, frame in
      let cidr = try range(values, 0, &frame).unmapped
      return .extended(.range(IPRange(address: cidr.network, length: cidr.length)))
    },
    Function("(net.CIDR).prefixLength() -> int") { values, frame in
      .int(Int64(try range(values, 0, &frame).length))
    },
  ]

  private static let containment: [Function] = [
    Function("(net.CIDR).containsIP(net.IP) -> bool", containsAddress),
    Function("(net.CIDR).containsIP(string) -> bool", containsAddress),
    Function("(net.CIDR).containsCIDR(net.CIDR) -> bool", containsRange),
    Function("(net.CIDR).containsCIDR(string) -> bool", containsRange),
  ]

  private static func containsAddress(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    let range = try range(values, 0, &frame).unmapped
    return .bool(range.contains(try address(values, 1, &frame).unmapped))
  }

  private static func containsRange(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    let outer = try range(values, 0, &frame).unmapped
    let inner = try range(values, 1, &frame).unmapped
    return .bool(outer.length <= inner.length && outer.contains(inner.address))
  }

  private static func test(_ name: ByteString, _ body: @escaping @Sendable (IPAddress) -> Bool)
    -> Function
  {
    Function("(net.IP).\(name)() -> bool") { .bool(body(try address($0, 0, &$1).unmapped)) }
  }

  /// Returns an IP address argument, and parses it if it is a string.
  private static func address(
    _ values: [ExpressionValue], _ index: Int, _ frame: inout Frame
  ) throws -> IPAddress {
    if case .extended(.address(let address)) = values[index] { return address }
    let text = try values.string(index, &frame)
    guard let address = IPAddress(strict: text) else {
      throw EvaluationError("IP Address \(quoted(text)) parse error during conversion from string")
    }
    return address
  }

  /// Returns a CIDR argument, and parses it if it is a string.
  private static func range(
    _ values: [ExpressionValue], _ index: Int, _ frame: inout Frame
  ) throws -> IPRange {
    if case .extended(.range(let range)) = values[index] { return range }
    let text = try values.string(index, &frame)
    guard let range = IPRange(strict: text) else {
      throw EvaluationError(
        "network address parse error during conversion from string: \(quoted(text))")
    }
    return range
  }
}
