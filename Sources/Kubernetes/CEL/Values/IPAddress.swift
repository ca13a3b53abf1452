/// An IP address; one of version 4 that version 6 carries (`::ffff:c0a8:1`) equals the plain one.
public struct IPAddress: Hashable, Sendable {
  /// Version 4 in the lowest 32 bits.
  let bits: UInt128
  let isVersion4: Bool
  /// Whether it was written in the form of version 6, which its text and `family` keep.
  private let isMapped: Bool

  init(bits: UInt128, isVersion4: Bool, isMapped: Bool = false) {
    self.bits = bits
    self.isVersion4 = isVersion4
    self.isMapped = isMapped
  }

  /// Reads an address without a zone; nil for anything else, and for `::ffff:1.2.3.4`.
  public init?(_ text: String) {
    if !text.utf8.contains(UInt8(ascii: ":")) {
      guard let bits = Self.version4(text) else { return nil }
      self.init(bits: UInt128(bits), isVersion4: true)
      return
    }
    guard let bits = Self.version6(text) else { return nil }
    let isMapped = bits >> 32 == 0xffff
    if isMapped, text.utf8.contains(UInt8(ascii: ".")) { return nil }
    self.init(
      bits: isMapped ? bits & 0xffff_ffff : bits, isVersion4: isMapped, isMapped: isMapped)
  }

  public static func == (left: IPAddress, right: IPAddress) -> Bool {
    left.bits == right.bits && left.isVersion4 == right.isVersion4
  }

  public func hash(into hasher: inout Hasher) { hasher.combine(bits) }

  private static func version4(_ text: String) -> UInt32? {
    let parts = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    guard parts.count == 4 else { return nil }
    var bits: UInt32 = 0
    for part in parts {
      // Leading zeros would be octal to some readers.
      guard (1...3).contains(part.count), part.allSatisfy(isDigit),
        part.count == 1 || part.first != UInt8(ascii: "0"),
        let number = UInt8(String(Substring(part)))
      else { return nil }
      bits = bits << 8 | UInt32(number)
    }
    return bits
  }

  private static func version6(_ text: String) -> UInt128? {
    var text = text
    if text.utf8.contains(UInt8(ascii: ".")) {
      guard let place = text.utf8.lastIndex(of: UInt8(ascii: ":")),
        let tail = version4(String(text[text.utf8.index(after: place)...]))
      else { return nil }
      text =
        text[...place] + String(tail >> 16, radix: 16) + ":" + String(tail & 0xffff, radix: 16)
    }
    func groups(_ text: Substring) -> [UInt16]? {
      if text.isEmpty { return [] }
      var groups: [UInt16] = []
      for part in text.split(separator: ":", omittingEmptySubsequences: false) {
        guard (1...4).contains(part.utf8.count),
          part.utf8.allSatisfy({ hexadecimalValue($0) != nil }), let group = UInt16(part, radix: 16)
        else { return nil }
        groups.append(group)
      }
      return groups
    }
    guard text.utf8.count <= 39 else { return nil }
    var all: [UInt16]
    if let gap = Self.gap(text) {
      guard let head = groups(text[..<gap]),
        let tail = groups(text[text.index(gap, offsetBy: 2)...]), head.count + tail.count < 8
      else { return nil }
      all = head + Array(repeating: 0, count: 8 - head.count - tail.count) + tail
    } else {
      guard let groups = groups(text[...]), groups.count == 8 else { return nil }
      all = groups
    }
    return all.reduce(0) { $0 << 16 | UInt128($1) }
  }

  private static func gap(_ text: String) -> String.Index? {
    zip(text.indices, text.indices.dropFirst()).first { text[$0] == ":" && text[$1] == ":" }?.0
  }

  /// The one form that RFC 5952 allows.
  public var text: String {
    if isVersion4, !isMapped {
      return [24, 16, 8, 0].map { String(bits >> $0 & 255) }.joined(separator: ".")
    }
    let whole = isMapped ? bits | 0xffff << 32 : bits
    let groups = (0..<8).map { UInt16(truncatingIfNeeded: whole >> (112 - 16 * $0)) }
    var longest = 0..<0
    var start = 0
    for place in 0...8 where place == 8 || groups[place] != 0 {
      if place - start > max(1, longest.count) { longest = start..<place }
      start = place + 1
    }
    func joined(_ groups: ArraySlice<UInt16>) -> String {
      groups.map { String($0, radix: 16) }.joined(separator: ":")
    }
    if longest.isEmpty { return joined(groups[...]) }
    return joined(groups[..<longest.lowerBound]) + "::" + joined(groups[longest.upperBound...])
  }

  var family: Int64 { isVersion4 && !isMapped ? 4 : 6 }
  var isUnspecified: Bool { bits == 0 }
  var isLoopback: Bool { isVersion4 ? bits >> 24 == 127 : bits == 1 }
  var isLinkLocalMulticast: Bool {
    isVersion4 ? bits >> 8 == 0xe00000 : bits >> 112 & 0xff0f == 0xff02
  }
  var isLinkLocalUnicast: Bool { isVersion4 ? bits >> 16 == 0xa9fe : bits >> 118 == 0x3fa }
  private var isMulticast: Bool { isVersion4 ? bits >> 28 == 14 : bits >> 120 == 0xff }

  var isGlobalUnicast: Bool {
    !(isVersion4 && bits == 0xffff_ffff) && !isUnspecified && !isLoopback && !isMulticast
      && !isLinkLocalUnicast
  }
}

/// A range of IP addresses: `10.0.0.0/8`.
public struct AddressRange: Hashable, Sendable {
  /// The address as it was written, with what lies behind the prefix.
  let address: IPAddress
  let prefixLength: Int

  private init(_ address: IPAddress, _ prefixLength: Int) {
    self.address = address
    self.prefixLength = prefixLength
  }

  /// Reads an address with the length of a prefix; nil for anything else.
  public init?(_ text: String) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2, let address = IPAddress(String(parts[0])), !parts[1].isEmpty,
      parts[1].utf8.count <= 3, parts[1].utf8.allSatisfy(isDigit),
      parts[1].utf8.count == 1 || !parts[1].hasPrefix("0"), let length = Int(parts[1]),
      length <= (address.isVersion4 ? 32 : 128)
    else { return nil }
    self.init(address, length)
  }

  var text: String { "\(address.text)/\(prefixLength)" }

  private func masked(_ bits: UInt128) -> UInt128 {
    let rest = (address.isVersion4 ? 32 : 128) - prefixLength
    return rest == 128 ? 0 : (bits >> rest) << rest
  }

  var masked: AddressRange {
    AddressRange(
      IPAddress(bits: masked(address.bits), isVersion4: address.isVersion4), prefixLength)
  }

  func contains(_ other: IPAddress) -> Bool {
    other.isVersion4 == address.isVersion4 && masked(other.bits) == masked(address.bits)
  }

  func contains(_ other: AddressRange) -> Bool {
    other.prefixLength >= prefixLength && contains(other.address)
  }
}
