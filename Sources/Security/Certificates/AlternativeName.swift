internal import CKeelsonOpenSSL
internal import Glibc
package import KeelsonPrimitives

/// A subject alternative name (SAN) of a certificate or a CSR (RFC 5280, section 4.2.1.6).
public struct AlternativeName: Hashable, Sendable {
  public enum Kind: Hashable, Sendable {
    case host
    case address
    case mailbox
    case uri
    /// An unsupported type.
    case other
  }

  public let kind: Kind
  /// The name in its usual notation; empty for `.other`.
  public let text: String

  private init(_ name: UnsafeMutablePointer<GENERAL_NAME>?) {
    var number: Int32 = 0
    let value = unsafe GENERAL_NAME_get0_value(name, &number)
    let known: Kind? =
      switch number {
      case GEN_DNS: .host
      case GEN_IPADD: .address
      case GEN_EMAIL: .mailbox
      case GEN_URI: .uri
      default: nil
      }
    guard let known, let value = unsafe value?.assumingMemoryBound(to: ASN1_STRING.self) else {
      (kind, text) = (.other, "")
      return
    }
    let bytes = unsafe Bytes(
      UnsafeBufferPointer(
        start: ASN1_STRING_get0_data(value), count: Int(ASN1_STRING_length(value))))
    guard known == .address else {
      (kind, text) = (known, String(decoding: bytes, as: UTF8.self))
      return
    }
    let address = Self.address(bytes)
    (kind, text) = (address == nil ? .other : .address, address ?? "")
  }

  /// Returns the SANs of a DER certificate, or none if it is malformed.
  package static func all(inCertificate der: Bytes) -> [AlternativeName] {
    Certificate(der: der)?.alternativeNames ?? []
  }

  /// Converts a libcrypto `GENERAL_NAMES`, and frees it. A nil list is empty.
  static func all(in list: UnsafeMutableRawPointer?) -> [AlternativeName] {
    guard let list = unsafe list else { return [] }
    let names = OpaquePointer(list)
    defer { unsafe GENERAL_NAMES_free(names) }
    return unsafe (0..<OPENSSL_sk_num(names)).map {
      unsafe AlternativeName(
        OPENSSL_sk_value(names, $0)?.assumingMemoryBound(to: GENERAL_NAME.self))
    }
  }

  /// Formats a DNS name, with an optional leading wildcard, or an IP address in libcrypto's configuration syntax. Names
  /// are validated, because a comma would inject another SAN.
  static func setting(_ name: String) throws(CertificateError) -> String {
    var address = in6_addr()
    if unsafe inet_pton(AF_INET, name, &address) == 1
      || inet_pton(AF_INET6, name, &address) == 1
    {
      return "IP:" + name
    }
    let rest = name.hasPrefix("*.") ? name.dropFirst(2) : name[...]
    let labels = rest.split(separator: ".", omittingEmptySubsequences: false)
    let isHost =
      name.utf8.count <= 253
      && labels.allSatisfy { label in
        (1...63).contains(label.utf8.count)
          && label.utf8.allSatisfy { byte in
            (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
              || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
              || byte == UInt8(ascii: "-") || byte == UInt8(ascii: "_")
          }
      }
    guard isHost else {
      throw CertificateError("\"\(name)\" is neither a host's name nor an address")
    }
    return "DNS:" + name
  }

  /// Why this DNS name is invalid in a certificate; nil if it is valid or of another kind.
  public var complaint: String? {
    guard kind == .host else { return nil }
    do throws(CertificateError) { _ = try Self.setting(text) } catch { return error.description }
    return nil
  }

  private static func address(_ bytes: Bytes) -> String? {
    let family = bytes.count == 4 ? AF_INET : bytes.count == 16 ? AF_INET6 : nil
    guard let family else { return nil }
    var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
    guard unsafe inet_ntop(family, bytes, &text, socklen_t(text.count)) != nil else { return nil }
    return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }
}

extension [AlternativeName] {
  /// The DNS names and IP addresses.
  var hosts: [String] { filter { $0.kind == .host || $0.kind == .address }.map(\.text) }
}
