internal import KeelsonCertificates
internal import KeelsonDescriptors
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives

/// The CAs that verify a server if the kubeconfig names none.
///
/// As in Go programs, `SSL_CERT_FILE` replaces the system's bundle, and `SSL_CERT_DIR` its folders.
/// Each variable leaves the other source in place, and what cannot be read is skipped.
enum SystemAuthorities {
  private static let bundles = [
    "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
  ]
  private static let folders = ["/etc/ssl/certs", "/etc/pki/tls/certs"]
  /// The limit for each file, and for all together.
  private static let bytesMax = 16 << 20

  /// Returns the CAs in PEM. The result is empty if neither variable is set.
  static func selected(by environment: [String: String]) throws(ConnectionError) -> Bytes {
    let variables = environment.filter { !$0.value.isEmpty }
    let file = variables["SSL_CERT_FILE"]
    let list = variables["SSL_CERT_DIR"]
    if file == nil, list == nil { return [] }

    var paths = file.map { [$0] } ?? bundles
    for folder in list?.split(separator: ":").map(String.init) ?? folders {
      let names = (try? LinuxFileSystem().list(folder)) ?? []
      paths += names.map { "\(folder)/\($0)" }
    }

    // A folder has most certificates under several names.
    var seen: Set<Bytes> = []
    var pem: Bytes = []
    for path in paths {
      let text = Descriptor.contents(of: path, bytesMax: bytesMax) ?? []
      for block in PEMBlock.all(in: text) where !seen.contains(block.bytes) && block.isCertificate {
        seen.insert(block.bytes)
        pem += encoded(block.bytes)
      }
      guard pem.count <= bytesMax else {
        throw ConnectionError(.other, "the system's CA files have more than \(bytesMax) bytes")
      }
    }

    // No CAs must not select the system's own.
    if pem.isEmpty {
      throw ConnectionError(.other, "SSL_CERT_FILE and SSL_CERT_DIR lead to no CA certificate")
    }
    return pem
  }

  private static func encoded(_ certificate: Bytes) -> Bytes {
    let text = Bytes(Base64.encoded(certificate).utf8)
    var pem = Bytes("-----BEGIN CERTIFICATE-----\n".utf8)
    for start in stride(from: 0, to: text.count, by: 64) {
      pem += text[start...].prefix(64)
      pem.append(UInt8(ascii: "\n"))
    }
    return pem + "-----END CERTIFICATE-----\n".utf8
  }
}
