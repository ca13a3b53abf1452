internal import KeelsonDocuments
internal import KeelsonPrimitives

/// CEL compares and classifies an IPv4-mapped address (`::ffff:c0a8:1`) as the IPv4 address that it holds.
extension IPAddress {
  /// Parses an address, but rejects the dotted form of an IPv4-mapped address: `::ffff:1.2.3.4`.
  init?(strict text: ByteString) {
    self.init(text)
    if self != unmapped, text.utf8.contains(UInt8(ascii: ".")) { return nil }
  }

  var unmapped: IPAddress {
    bits >> 32 == 0xffff ? IPAddress(bits: bits & 0xffff_ffff, isVersion6: false) : self
  }

  var isLinkLocalMulticast: Bool {
    isVersion6 ? bits >> 112 & 0xff0f == 0xff02 : bits >> 8 == 0xe00000
  }

  var isGlobalUnicast: Bool {
    let isMulticastOrBroadcast =
      isVersion6 ? bits >> 120 == 0xff : bits >> 28 == 14 || bits == 0xffff_ffff
    return bits != 0 && !isMulticastOrBroadcast && !isLoopback && !isLinkLocalUnicast
  }
}

extension IPRange {
  /// Parses CIDR notation with a strict address, and rejects leading zeros in the prefix length.
  init?(strict text: ByteString) {
    self.init(text)
    guard text.hasSuffix("/\(length)"), length <= address.unmapped.bitCount,
      IPAddress(strict: ByteString(text.prefix { $0 != "/" })) != nil
    else { return nil }
  }

  var unmapped: IPRange { IPRange(address: address.unmapped, length: length) }
}
