import KeelsonArchive
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonURLs
import Testing

@testable import KeelsonS3

@Suite("S3 requests")
struct S3RequestTests {
  /// The credentials, time and signatures are the examples of the Amazon S3 API reference, "Signature Calculations".
  @Test(
    "have the documented signatures",
    arguments: [
      (
        "/test.txt", [:], ["range": "bytes=0-9"],
        "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"
      ),
      (
        "/", ["lifecycle": ""], [:],
        "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543"
      ),
      (
        "/", ["prefix": "J", "max-keys": "2"], [:],
        "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"
      ),
    ] as [(String, [String: String], [String: String], String)])
  func signature(path: String, query: [String: String], headers: [String: String], expected: String)
  {
    let credentials = Credentials(
      keyID: "example", secret: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", source: "test")
    let request = SignatureV4(credentials: credentials, region: "us-east-1")
      .request(
        "GET", host: "examplebucket.s3.amazonaws.com", path: path, query: query, headers: headers,
        body: [], at: 1_369_353_600)
    #expect(
      request.headers.first(named: "authorization")?.hasSuffix("Signature=\(expected)") == true)
  }

  @Test("sign the session token and the checksum of the body")
  func signedHeaders() {
    let credentials = Credentials(
      keyID: "id", secret: "secret", sessionToken: "token", source: "test")
    let request = SignatureV4(credentials: credentials, region: "r")
      .request(
        "PUT", host: "h", path: "/a", query: [:], headers: [:], body: Bytes("abc".utf8), at: 0)
    #expect(request.headers.first(named: "content-md5") == "kAFQmDzST7DWlj99KOF/cg==")
    #expect(
      request.headers.first(named: "authorization")?.contains(
        "=content-md5;host;x-amz-content-sha256;x-amz-date;x-amz-security-token,") == true)
  }

  @Test(
    "need a valid target",
    arguments: [
      "/backups", "file://backups", "gs://bucket", "s3://", "s3:///prefix", "s3://id:secret@bucket",
      "s3://bucket/../x",
      "s3://bucket?endpoint=minio:9000", "s3://bucket?endpoint=http://id:secret@minio",
      "s3://bucket?endpoint=http://minio/path",
      "s3://bucket?endpoint=http://minio:0", "s3://bucket?region=a%0d%0ab",
      "s3://bucket?addressing=dns", "s3://bucket?key=secret",
    ])
  func invalidTarget(text: String) {
    let failure = #expect(throws: BackupFailure.self) { try TargetURL(text) }
    #expect(failure?.description.contains("secret") == false)
  }

  @Test(
    "bypass the proxy as NO_PROXY says",
    arguments: [
      ("s3.corp.test", "", true), ("s3.corp.test", "*", false),
      ("s3.corp.test", "other, CORP.test", false),
      ("corp.test", ".corp.test", true), ("s3.corp.test", "*.corp.test", false),
      ("notcorp.test", "corp.test", true),
      ("corp.test:9000", "corp.test:9000", false), ("corp.test:9001", "corp.test:9000", true),
      ("192.0.2.7", "192.0.2.0/24", false),
      ("[2001:db8::1]", "2001:db8::/32", false), ("localhost", "", false),
      ("127.0.0.1:9000", "", false),
    ])
  func proxy(host: String, exceptions: String, usesProxy: Bool) throws {
    let address = try #require(HTTPAddress("https://" + host))
    let proxy = try address.proxy(in: [
      "https_proxy": "ann:a%40b@proxy.test:3128", "HTTP_PROXY": "other.test",
      "NO_PROXY": exceptions,
    ])
    #expect(
      proxy
        == (usesProxy
          ? HTTPProxy(.tcp(host: "proxy.test", port: 3_128), authorization: "Basic YW5uOmFAYg==")
          : nil))
  }

  @Test("get XML with entities and leading white space, but without a DTD or deep nesting")
  func xml() {
    func parse(_ text: String) -> XMLElement? { XMLElement.parse(Bytes(text.utf8)) }
    #expect(
      parse(" \n<?xml version=\"1.0\"?><R xmlns=\"x\"><K>é&amp;&#x41;</K><K/></R>")?.all("K").map(
        \.text) == ["é&A", ""])
    let nested = String(repeating: "<a>", count: 100) + String(repeating: "</a>", count: 100)
    for text in ["", "<R>", "<R></K>", "<!DOCTYPE R [<!ENTITY a \"b\">]><R>&a;</R>", nested] {
      #expect(parse(text) == nil)
    }
  }
}
