public import KeelsonAccess
public import KeelsonPrimitives

/// Extracts the user from the subject of an X.509 certificate (RFC 5280, section 4.1).
public enum CertificateSubject {
  private static let sequence: UInt8 = 0x30
  private static let set: UInt8 = 0x31
  private static let objectIdentifier: UInt8 = 0x06
  private static let explicitVersion: UInt8 = 0xA0
  /// `id-at-commonName`, 2.5.4.3.
  private static let commonNameIdentifier: Bytes = [0x55, 0x04, 0x03]
  /// `id-at-organizationName`, 2.5.4.10.
  private static let organizationIdentifier: Bytes = [0x55, 0x04, 0x0A]
  /// UTF8String, PrintableString, IA5String and TeletexString, whose bytes need no transcoding.
  private static let textTags: Set<UInt8> = [0x0C, 0x13, 0x16, 0x14]

  /// Returns the common name of a verified DER certificate. Nil if it has none, if it is not UTF-8, or if there are
  /// several, because implementations disagree on which one counts.
  ///
  /// Cost: a walk over the fields before the subject, without allocations.
  public static func commonName(_ certificate: Bytes) -> AccessName? {
    var found: AccessName?
    let isReadable = visit(certificate) { identifier, value in
      guard certificate[identifier].elementsEqual(commonNameIdentifier) else { return true }
      guard found == nil, let value, ByteString(validating: certificate[value]) != nil
      else { return false }
      found = AccessName(Bytes(certificate[value]))
      return true
    }
    return isReadable ? found : nil
  }

  /// Returns the Kubernetes user of a verified DER certificate, with the organizations as groups. Nil if it has no
  /// usable common name, or an organization cannot be decoded.
  public static func user(_ certificate: Bytes) -> (name: ByteString, groups: [ByteString])? {
    var name: ByteString?
    var groups: [ByteString] = []
    let isReadable = visit(certificate) { identifier, value in
      let isName = certificate[identifier].elementsEqual(commonNameIdentifier)
      guard isName || certificate[identifier].elementsEqual(organizationIdentifier) else {
        return true
      }
      guard let value, let text = ByteString(validating: certificate[value]),
        !isName || name == nil
      else { return false }
      if isName { name = text } else { groups.append(text) }
      return true
    }
    guard isReadable, let name, !name.isEmpty else { return nil }
    return (name, groups)
  }

  /// Calls `body` with the byte ranges of each subject attribute's OID and value, until it returns false.
  /// - Parameter body: gets a nil value if the string type is not in `textTags`.
  /// - Returns: whether all attributes were visited.
  private static func visit(
    _ certificate: Bytes, _ body: (_ identifier: Range<Int>, _ value: Range<Int>?) -> Bool
  ) -> Bool {
    var outer = DERReader(certificate)
    guard var contents = outer.enter(sequence), var fields = contents.enter(sequence) else {
      return false
    }
    if fields.nextTag == explicitVersion { guard fields.skip() else { return false } }
    // Skip the serial number, the signature algorithm, the issuer and the validity.
    for _ in 0..<4 { guard fields.skip() else { return false } }
    guard var names = fields.enter(sequence) else { return false }
    while !names.isAtEnd {
      guard var attributes = names.enter(set) else { return false }
      while !attributes.isAtEnd {
        guard var attribute = attributes.enter(sequence),
          let identifier = attribute.read(objectIdentifier)
        else { return false }
        let tag = attribute.nextTag.flatMap { textTags.contains($0) ? $0 : nil }
        guard body(identifier, tag.flatMap { attribute.read($0) }) else { return false }
      }
    }
    return true
  }
}

/// A DER reader for single-byte tags and definite lengths. Malformed input yields nil.
struct DERReader {
  private let bytes: Bytes
  private var position: Int
  private let end: Int

  init(_ bytes: Bytes) { self.init(bytes, 0..<bytes.count) }

  private init(_ bytes: Bytes, _ range: Range<Int>) {
    self.bytes = bytes
    position = range.lowerBound
    end = range.upperBound
  }

  var isAtEnd: Bool { position >= end }

  var nextTag: UInt8? { position < end ? bytes[position] : nil }

  /// Consumes an element with this tag, and returns the range of its content.
  mutating func read(_ tag: UInt8) -> Range<Int>? { nextTag == tag ? next() : nil }

  /// Consumes an element with this tag, and returns a reader for its content.
  mutating func enter(_ tag: UInt8) -> DERReader? { read(tag).map { DERReader(bytes, $0) } }

  mutating func skip() -> Bool { next() != nil }

  private mutating func next() -> Range<Int>? {
    guard end - position >= 2 else { return nil }
    var offset = position + 1
    var length = Int(bytes[offset])
    offset += 1
    if length >= 0x80 {
      let count = length & 0x7F
      guard (1...4).contains(count), end - offset >= count else { return nil }
      length = 0
      for _ in 0..<count {
        length = length << 8 | Int(bytes[offset])
        offset += 1
      }
    }
    guard length <= end - offset else { return nil }
    position = offset + length
    return offset..<position
  }
}
