public import KeelsonPrimitives

public struct IPAddress: Hashable, Sendable {
  /// The address as an integer. IPv4 uses the low 32 bits.
  public var bits: UInt128
  public var isVersion6: Bool

  public var bitCount: Int { isVersion6 ? 128 : 32 }

  public init(bits: UInt128, isVersion6: Bool) {
    self.bits = bits
    self.isVersion6 = isVersion6
  }

  /// Parses an address. Like Kubernetes, it rejects zones, and leading zeros in IPv4.
  public init?(_ text: ByteString) {
    if let bits = Self.version4(text[...]) {
      self.init(bits: bits, isVersion6: false)
    } else if let bits = Self.version6(text) {
      self.init(bits: bits, isVersion6: true)
    } else {
      return nil
    }
  }

  /// The canonical form. For IPv6, the longest run of zeros is compressed (RFC 5952).
  public var text: ByteString {
    guard isVersion6 else {
      return [24, 16, 8, 0].map { ByteString(bits >> UInt128($0) & 255) }.joined(separator: ".")
    }
    let groups = (0..<8).map { UInt16(truncatingIfNeeded: bits >> UInt128(112 - 16 * $0)) }
    var longest = 0..<0
    var start = 0
    for position in 0...8 where position == 8 || groups[position] != 0 {
      if position - start > max(1, longest.count) { longest = start..<position }
      start = position + 1
    }
    func text(_ range: Range<Int>) -> ByteString {
      groups[range].map { ByteString($0, radix: 16) }.joined(separator: ":")
    }
    if longest.isEmpty { return text(0..<8) }
    return text(0..<longest.lowerBound) + "::" + text(longest.upperBound..<8)
  }

  public var isLoopback: Bool { isVersion6 ? bits == 1 : bits >> 24 == 127 }
  public var isLinkLocalUnicast: Bool { isVersion6 ? bits >> 118 == 0x3fa : bits >> 16 == 0xa9fe }

  private static func version4(_ text: ByteSubstring) -> UInt128? {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count == 4 else { return nil }
    var bits: UInt128 = 0
    for part in parts {
      guard (1...3).contains(part.utf8.count),
        part.utf8.allSatisfy({ (0x30...0x39).contains($0) }),
        part.utf8.count == 1 || part.utf8.first != 0x30, let byte = UInt8(part)
      else { return nil }
      bits = bits << 8 | UInt128(byte)
    }
    return bits
  }

  private static func version6(_ text: ByteString) -> UInt128? {
    let halves = text.split(separator: "::", omittingEmptySubsequences: false)
    guard halves.count <= 2 else { return nil }
    var groups: [[UInt128]] = []
    for (index, half) in halves.enumerated() {
      let parts = half.isEmpty ? [] : half.split(separator: ":", omittingEmptySubsequences: false)
      var own: [UInt128] = []
      for (position, part) in parts.enumerated() {
        if index == halves.count - 1, position == parts.count - 1, let last = version4(part) {
          own += [last >> 16, last & 0xffff]
        } else if (1...4).contains(part.utf8.count), part.first != "+", part.first != "-",
          let group = UInt16(part, radix: 16)
        {
          own.append(UInt128(group))
        } else {
          return nil
        }
      }
      groups.append(own)
    }
    let count = groups.reduce(0) { $0 + $1.count }
    guard halves.count == 2 ? count < 8 : count == 8 else { return nil }
    let zeros = [UInt128](repeating: 0, count: 8 - count)
    let all = halves.count == 2 ? groups[0] + zeros + groups[1] : groups[0]
    return all.reduce(0) { $0 << 16 | $1 }
  }
}

/// A CIDR range: `10.0.0.0/8`.
public struct IPRange: Hashable, Sendable {
  /// The address as written, which may have host bits set.
  public var address: IPAddress
  /// The prefix length in bits.
  public var length: Int

  public init(address: IPAddress, length: Int) {
    self.address = address
    self.length = length
  }

  public init?(_ text: ByteString) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let address = IPAddress(ByteString(parts[0])),
      !parts[1].isEmpty, parts[1].utf8.allSatisfy({ (0x30...0x39).contains($0) }),
      let length = Int(parts[1]), length <= address.bitCount
    else { return nil }
    self.init(address: address, length: length)
  }

  /// The first address of the range.
  public var network: IPAddress {
    let hostBits = address.bitCount - length
    return IPAddress(bits: (address.bits >> hostBits) << hostBits, isVersion6: address.isVersion6)
  }

  public var hasHostBits: Bool { address != network }

  public func contains(_ other: IPAddress) -> Bool {
    other.isVersion6 == address.isVersion6
      && IPRange(address: other, length: length).network == network
  }

  /// Returns whether `other` is a proper subrange of this range.
  public func isLarger(than other: IPRange) -> Bool {
    length < other.length && contains(other.address)
  }
}

/// Validation of IP addresses, with kube-apiserver's error messages.
public enum IPAddressText {
  public static let rule = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)"
  public static let rangeRule = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)"

  public static func isValid(_ text: ByteString) -> Bool { IPAddress(text) != nil }

  /// Returns the validation error for an address that is not allowed as an endpoint, or nil if it is allowed.
  public static func endpointMessage(_ address: IPAddress) -> ByteString? {
    if address.bits == 0 { return "may not be unspecified (\(address.text))" }
    if address.isLoopback { return "may not be in the loopback range (127.0.0.0/8, ::1/128)" }
    if address.isLinkLocalUnicast {
      return "may not be in the link-local range (169.254.0.0/16, fe80::/10)"
    }
    guard address.isVersion6 ? address.bits >> 112 == 0xff02 : address.bits >> 8 == 0xe00000
    else { return nil }
    let range = address.isVersion6 ? "ff02::/16" : "224.0.0.0/24"
    return "may not be in the link-local multicast range (\(range))"
  }
}
