internal import CKeelsonOpenSSL
package import KeelsonPrimitives

extension CABundle {
  /// Splits a PEM bundle into its certificates.
  package static func entries(of bundle: Bytes) -> [(commonName: String, pem: Bytes)] {
    Certificate.all(pem: bundle).map { ($0.commonName ?? "", $0.pem) }
  }

  /// Returns the SHA-256 digest of each certificate's SubjectPublicKeyInfo (RFC 7469).
  package static func publicKeyPins(of bundle: Bytes) -> [Bytes] {
    Certificate.all(pem: bundle).map { certificate in
      sha256(unsafe DER.written { unsafe i2d_PUBKEY(X509_get0_pubkey(certificate.pointer), $0) })
    }
  }
}
