import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// A user requests a client certificate with the real kubectl, and the audit log records every step.
@Suite(
  "a certificate is requested, approved and used",
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct CertificateTests {
  /// A throwaway key, generated for this test.
  private static let key = """
    -----BEGIN PRIVATE KEY-----
    MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgGl9+xsrBHLszzyOj
    Pkdrb1qjnPy/n/QscumUTpd4t7ChRANCAAQmuAz8l51nnNflP/7/MDBC1QSE+SP9
    dHiYCP9P3m6nETDw4kMZYs3LNkWwrjraFNlTO7OROKmxFcdn0eOW3mTj
    -----END PRIVATE KEY-----

    """
  private static let request = """
    -----BEGIN CERTIFICATE REQUEST-----
    MIHYMIGAAgEAMB4xDTALBgNVBAoMBGRldnMxDTALBgNVBAMMBGphbmUwWTATBgcq
    hkjOPQIBBggqhkjOPQMBBwNCAAQmuAz8l51nnNflP/7/MDBC1QSE+SP9dHiYCP9P
    3m6nETDw4kMZYs3LNkWwrjraFNlTO7OROKmxFcdn0eOW3mTjoAAwCgYIKoZIzj0E
    AwIDRwAwRAIgBZrA3nKH4npyVHF62/eDjzT1SYSyVFpJxvPkVQQruYICIDpepZZ8
    IpBipN2F0cMt+wIomvldF9pXTx3rTYC72ee8
    -----END CERTIFICATE REQUEST-----

    """

  @Test(
    "jane gets access once the administrator has approved her request, and the audit log records it"
  )
  func jane() async throws {
    let folder = try TemporaryDirectory()
    let (policy, log) = (folder.path + "/policy.yaml", folder.path + "/audit.log")
    try "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Request}]\n"
      .write(toFile: policy, atomically: true, encoding: .utf8)
    let cluster = try await KubernetesCluster(flags: [
      "--audit-policy-file", policy, "--audit-log-path", log,
    ])
    func run(_ command: String, input: String = "") async throws -> String {
      let found = try await cluster.kubectl(
        command.split(separator: " ").map(String.init), input: input)
      #expect(found.code == 0, "\(command): \(found.errors)")
      return found.output
    }
    _ = try await run(
      "create -f -",
      input: """
        apiVersion: certificates.k8s.io/v1
        kind: CertificateSigningRequest
        metadata: {name: jane}
        spec:
          signerName: kubernetes.io/kube-apiserver-client
          usages: [client auth]
          request: \(Data(Self.request.utf8).base64EncodedString())
        """)
    #expect(try await run("get csr jane").contains("Pending"))
    #expect(try await run("certificate approve jane").contains("jane approved"))
    var certificate = ""
    try await waitUntil("the certificate to be issued") {
      certificate = try await run("get csr jane -o jsonpath={.status.certificate}")
      return !certificate.isEmpty
    }
    #expect(try await run("get csr jane").contains("Approved,Issued"))

    let files = [
      try cluster.write(
        "jane.crt", String(decoding: Data(base64Encoded: certificate) ?? Data(), as: UTF8.self)),
      try cluster.write("jane.key", Self.key),
    ]
    _ = try await run(
      "config set-credentials jane --client-certificate \(files[0]) --client-key \(files[1])")
    _ = try await run("config set-context jane --cluster keelson --user jane")
    _ = try await run("create clusterrolebinding devs --clusterrole=view --group=devs")
    #expect(
      try await run("--context jane auth whoami -o jsonpath={.status.userInfo.groups}")
        == #"["devs","system:authenticated"]"#)
    #expect(try await run("--context jane get namespaces -o name").contains("namespace/default"))
    _ = try await run("create secret generic s --from-literal=k=hidden")

    // The server writes the audit log asynchronously.
    var text = ""
    let expected = #"\"devs\" of ClusterRole \"view\" to Group \"devs\""#
    try await waitUntil("the requests in the audit log: \(text.suffix(2_000))") {
      text = try String(contentsOfFile: log, encoding: .utf8)
      return text.contains(expected) && text.contains(#""resource":"secrets""#)
    }
    let line = text.split(separator: "\n").first { $0.contains(expected) } ?? ""
    #expect(line.contains(#""user":{"username":"jane""#), "\(line)")
    #expect(text.contains(#""subresource":"approval""#))
    #expect(!text.contains("hidden") && !text.contains(Data("hidden".utf8).base64EncodedString()))
  }
}
