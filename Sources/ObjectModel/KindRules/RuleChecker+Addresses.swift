internal import KeelsonAPIMachinery
package import KeelsonAPITypes
package import KeelsonDocuments
package import KeelsonPrimitives

extension IPAddress {
  /// Parses the forms that Kubernetes no longer accepts too: with leading zeros, or IPv4 mapped to IPv6.
  package init?(legacy text: ByteString) {
    guard let address = IPAddress(text) ?? IPAddress(StringFormat.withoutLeadingZeros(text)) else {
      return nil
    }
    self =
      address.isMapped ? IPAddress(bits: address.bits & 0xffff_ffff, isVersion6: false) : address
  }

  package var family: ByteString { isVersion6 ? "IPv6" : "IPv4" }

  fileprivate var isMapped: Bool { isVersion6 && bits >> 32 == 0xffff }

  /// Returns the warning for an address or a CIDR that is not in canonical form.
  package static func warning(for text: ByteString, at field: @autoclosure () -> ByteString)
    -> ByteString?
  {
    let range = IPRange(text)
    guard let address = range?.address ?? IPAddress(legacy: text) else { return nil }
    let canonical = address.text + (range.map { "/\($0.length)" } ?? "")
    if canonical == text { return nil }
    return address.isVersion6
      ? "\(field()): IPv6 \(range == nil ? "address" : "CIDR value") \"\(text)\" should be in RFC 5952 "
        + "canonical format (\"\(canonical)\")"
      : "\(field()): non-standard IP address \"\(text)\" is invalid: use \"\(canonical)\""
  }
}

extension RuleChecker {
  /// Validates an IP address, and rejects the forms that programs interpret differently.
  /// - Returns: the address, or nil if an error was reported.
  @discardableResult
  package mutating func checkStrictAddress(
    _ text: ByteString, at field: any FieldName, isCanonical: Bool = false
  )
    -> IPAddress?
  {
    let problem: ByteString
    if let address = IPAddress(text) {
      if address.isMapped {
        problem = "must not be an IPv4-mapped IPv6 address"
      } else if isCanonical, address.text != text {
        problem = "must be in canonical form (\"\(address.text)\")"
      } else {
        return address
      }
    } else {
      problem = IPAddress(legacy: text) == nil ? IPAddressText.rule : "must not have leading 0s"
    }
    invalid(field, .string(text), problem)
    return nil
  }

  /// Validates a CIDR, and rejects the forms that programs interpret differently.
  /// - Returns: the range if the text can be read as one, even if an error was reported.
  @discardableResult
  package mutating func checkStrictRange(
    _ text: ByteString, at field: any FieldName, isCanonical: Bool = false
  )
    -> IPRange?
  {
    guard let range = IPRange(StringFormat.withoutLeadingZeros(text)) else {
      invalid(field, .string(text), IPAddressText.rangeRule)
      return nil
    }
    if IPRange(text) == nil || !text.hasSuffix("/\(range.length)") {
      invalid(field, .string(text), "must not have leading 0s in IP or prefix length")
    } else if range.address.isMapped {
      invalid(field, .string(text), "must not have an IPv4-mapped IPv6 address")
    } else if range.hasHostBits {
      invalid(field, .string(text), "must not have bits set beyond the prefix length")
    } else if isCanonical, case let canonical = "\(range.address.text)/\(range.length)",
      canonical != text
    {
      invalid(field, .string(text), "must be in canonical form (\"\(canonical)\")")
    }
    return range
  }

  /// Rejects an address that cannot receive a Service's traffic, such as a loopback address.
  package mutating func checkRoutable(
    _ address: IPAddress?, _ text: ByteString, at field: any FieldName
  ) {
    guard let problem = address.flatMap(IPAddressText.endpointMessage) else { return }
    invalid(field, .string(text), problem)
  }

  /// Validates the address and the host name in the status of a load balancer.
  package mutating func checkLoadBalancerIngress(_ ingress: LoadBalancerIngress) {
    if !ingress.ip.isEmpty { checkStrictAddress(ingress.ip, at: \LoadBalancerIngress.ip) }
    check(\.hostname, of: ingress, .subdomain)
    checkIsNoAddress(ingress.hostname, at: \LoadBalancerIngress.hostname)
  }

  package mutating func checkIsNoAddress(_ host: ByteString, at field: any FieldName) {
    if IPAddress(legacy: host) == nil { return }
    invalid(field, .string(host), "must be a DNS name, not an IP address")
  }

  /// Validates the name of a controller, such as `acme.io/foo`.
  package mutating func checkDomainPrefixedPath(_ name: ByteString, at field: any FieldName) {
    if name.isEmpty { return required(field) }
    let parts = name.parts(separatedBy: "/", maxSplits: 1)
    guard parts.count == 2, !parts.contains("") else {
      return invalid(field, name.raw, "must be a domain-prefixed path (such as \"acme.io/foo\")")
    }
    check(parts[0].raw, .subdomain, at: field.fieldPath)
    let isPath = parts[1].allSatisfy { $0.isASCIIAlphanumeric || "/-._~%!$&'()*+,;=:".contains($0) }
    let rule = #"Invalid path (regex used for validation is '[A-Za-z0-9/\-._~%!$&'()*+,;=:]+')"#
    if !isPath { invalid(field, parts[1].raw, rule) }
  }
}
