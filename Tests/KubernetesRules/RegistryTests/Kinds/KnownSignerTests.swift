import KeelsonCertificates
import KeelsonPrimitives
import Testing

@testable import KeelsonKinds

/// The expected results are those of kube-controller-manager 1.34 for the same requests.
@Suite("The built-in signers")
struct KnownSignerTests {
  /// CSRs of the kubelet n1, except for `stranger`.
  enum Request: ByteString {
    case plain = """
      MIGvMGMCAQAwMDEVMBMGA1UECgwMc3lzdGVtOm5vZGVzMRcwFQYDVQQDDA5zeXN0ZW06bm9kZTpuMTAqMAUGAytl
      cAMhAG6pRotAovO7pIXfdB7fVvcViugZQKRwC0aleTBOSOZaoAAwBQYDK2VwA0EAmk+U06ITOn7gc5E0HQ8BAy2O
      LO7XGJ9K7HA0DVCw5IVofN/gTfmCAz6FGVHY0yE3Pbuxdj0qrfk+hvCWJ08lDA==
      """
    /// With the names n1, 10.0.0.1 and fd00::1.
    case hosts = """
      MIHoMIGbAgEAMDAxFTATBgNVBAoMDHN5c3RlbTpub2RlczEXMBUGA1UEAwwOc3lzdGVtOm5vZGU6bjEwKjAFBgMr
      ZXADIQCuviFd+pBAlcMp8k98gvao8bbh/04X2Mfhg0rbi31k6KA4MDYGCSqGSIb3DQEJDjEpMCcwJQYDVR0RBB4w
      HIICbjGHBAoAAAGHEP0AAAAAAAAAAAAAAAAAAAEwBQYDK2VwA0EAKoOwcm38BX70WMbdC2V4PRNmpwajjFHnQpQ9
      4C5Bb4HSruAPkKGPIuyLu4rArWSOTOWe05lAWCa97nejR86+AQ==
      """
    /// With an email address.
    case mailbox = """
      MIHTMIGGAgEAMDAxFTATBgNVBAoMDHN5c3RlbTpub2RlczEXMBUGA1UEAwwOc3lzdGVtOm5vZGU6bjEwKjAFBgMr
      ZXADIQBrXjO1OBckDYmummFkcLTqVE2KfidGZz7i/aLHE20fiqAjMCEGCSqGSIb3DQEJDjEUMBIwEAYDVR0RBAkw
      B4EFYUBiLmMwBQYDK2VwA0EAxMKora2otW+W/GZH39Kv3m+hTvme9oPNQcO5MFY4DQXyNt95kdVBL+lt8OU7zUII
      wBk7f+8juB0L3a+4iA7rCA==
      """
    /// With 10.0.0.1 and a URI.
    case uri = """
      MIHeMIGRAgEAMDAxFTATBgNVBAoMDHN5c3RlbTpub2RlczEXMBUGA1UEAwwOc3lzdGVtOm5vZGU6bjEwKjAFBgMr
      ZXADIQCFLk+zj8mH6vx4khVEad15ANL36EUCepgbnFKFHA+SP6AuMCwGCSqGSIb3DQEJDjEfMB0wGwYDVR0RBBQw
      EocECgAAAYYKc3BpZmZlOi8vYTAFBgMrZXADQQDmjI1KLc2/NCOGmBYUDzibTW93CA6yMI2b4bw2Jnkd56Yv5GVE
      W/NSu1svvsl7s9laOUoRV7TdLPbCb3n4FNUO
      """
    /// With the host name `a b`.
    case oddHost = """
      MIHRMIGEAgEAMDAxFTATBgNVBAoMDHN5c3RlbTpub2RlczEXMBUGA1UEAwwOc3lzdGVtOm5vZGU6bjEwKjAFBgMr
      ZXADIQBGmc7Hxa29UGKKjOT5in/TRKUkI/yxEXgPQ191P5nehaAhMB8GCSqGSIb3DQEJDjESMBAwDgYDVR0RBAcw
      BYIDYSBiMAUGAytlcANBAEIUn6FTrI3cRNk52RQUjT7cpCIptjK+gsqMYqV35Z/NELAnhFtD5sqQH2xh27j2R6vl
      y0Yv8qYs6FjeX+Gd+gg=
      """
    /// For the user n1, with the name n1.
    case stranger = """
      MIHDMHcCAQAwJDEVMBMGA1UECgwMc3lzdGVtOm5vZGVzMQswCQYDVQQDDAJuMTAqMAUGAytlcAMhADFOnDHIQuYz
      2YH71GKhbJnt9vC9TkMyeMoygY/vp4wGoCAwHgYJKoZIhvcNAQkOMREwDzANBgNVHREEBjAEggJuMTAFBgMrZXAD
      QQDnklj9CYsnGbe68+TmvuKFED0dtbxX5K6YbXy7FLZlrRA0V7ijWMTwl/yrXOR0t8EV8/3mScjsrXLrW74+hdEF
      """

    var pem: ByteString {
      "-----BEGIN CERTIFICATE REQUEST-----\n\(rawValue)\n-----END CERTIFICATE REQUEST-----\n"
    }
  }

  private static func errorMessage(
    _ signer: BuiltInSigner, _ request: ByteString, _ usages: [ByteString]
  ) throws -> ByteString? {
    signer.errorMessage(about: try CertificateRequest(pem: Bytes(request.utf8)), usages: usages)
  }

  @Test(
    "accept kubelets' requests, and report what is wrong with others",
    arguments: [
      (.kubelet, .plain, nil),
      (.kubelet, .hosts, "DNS subjectAltNames are not allowed"),
      (.kubelet, .mailbox, "Email subjectAltNames are not allowed"),
      (.kubelet, .uri, "IP subjectAltNames are not allowed"),
      (.kubeletServer, .hosts, nil),
      (.kubeletServer, .plain, "DNS or IP subjectAltName is required"),
      (.kubeletServer, .mailbox, "DNS or IP subjectAltName is required"),
      (.kubeletServer, .uri, "URI subjectAltNames are not allowed"),
      (.kubeletServer, .oddHost, "\"a b\" is neither a host's name nor an address"),
      (.kubeletServer, .stranger, "subject common name does not begin with system:node:"),
    ] as [(BuiltInSigner, Request, ByteString?)])
  func names(signer: BuiltInSigner, request: Request, errorMessage: ByteString?) throws {
    let usage = signer == .kubelet ? "client auth" : "server auth"
    for usages in [
      [usage, "digital signature"], ["key encipherment", "digital signature", usage],
    ] {
      #expect(try Self.errorMessage(signer, request.pem, usages) == errorMessage)
    }
  }

  @Test("accept only the usages that kubelets need, and only from kubelets")
  func usages() throws {
    for usages in [["client auth"], ["digital signature", "client auth", "server auth"]] {
      #expect(
        try Self.errorMessage(.kubelet, Request.plain.pem, usages)
          == "usages did not match [client auth digital signature key encipherment]")
      #expect(
        try Self.errorMessage(.kubeletServer, Request.stranger.pem, usages)
          == "usages did not match [digital signature key encipherment server auth]")
    }
    for signer in [BuiltInSigner.kubelet, .kubeletServer] {
      #expect(
        try Self.errorMessage(signer, SigningRequestTests.jane, [])
          == "subject organization is not system:nodes")
    }
  }
}
