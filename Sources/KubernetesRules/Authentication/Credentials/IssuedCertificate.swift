internal import KeelsonCertificates
internal import KeelsonDocuments
package import KeelsonPrimitives

/// The record of a certificate that the cluster's CA has issued, in format 1. It holds no secret.
package struct IssuedCertificate: Sendable {
  package static let prefix = Bytes("/keelson/kubernetes/certificates/".utf8)
  private static let retentionSeconds: Int64 = 30 * 86_400

  package let pem: Bytes
  package let der: Bytes
  /// How it was requested, by `keelsonctl` or a `CSR`.
  package let origin: ByteString
  private let expiry: Int64

  package init?(pem: Bytes, origin: ByteString) {
    guard let der = PEMBlock.all(in: pem).first?.bytes, let details = CertificateDetails(der: der)
    else { return nil }
    (self.pem, self.der, self.origin, expiry) = (pem, der, origin, details.end)
  }

  package init?(stored: Bytes) {
    guard let value = try? Value(json: stored), value["format"] == 1 else { return nil }
    self.init(pem: Bytes(value.string("certificate").utf8), origin: value.string("origin"))
  }

  /// Keys sort by expiry, so that one range deletion removes the old records.
  package var key: Bytes { Self.prefix + "\(Timestamp.text(expiry))/\(Self.id(of: der))".utf8 }

  package var encoded: Bytes {
    Value.object([
      "certificate": .string(ByteString(decoding: pem)), "format": 1,
      "origin": .string(origin),
    ]).json
  }

  /// The records that a writer deletes when it adds one.
  package static func outdated(at seconds: Int64) -> KeyRange {
    KeyRange(prefix, end: prefix + Timestamp.text(seconds - retentionSeconds).utf8)
  }

  /// Returns a certificate's `credential-id`, in kube-apiserver's notation.
  package static func id(of der: Bytes) -> ByteString {
    let digits = Bytes("0123456789abcdef".utf8)
    var id = Bytes("X509SHA256=".utf8)
    for byte in sha256(der) {
      id.append(digits[Int(byte >> 4)])
      id.append(digits[Int(byte & 0xf)])
    }
    return ByteString(decoding: id)
  }
}
