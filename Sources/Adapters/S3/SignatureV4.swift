internal import CKeelsonOpenSSL
internal import KeelsonArchive
internal import KeelsonCertificates
internal import KeelsonCiphers
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonURLs

/// Signs requests with AWS Signature Version 4.
///
/// Source: https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html.
struct SignatureV4 {
  let credentials: Credentials
  let region: String

  /// Creates a request. All of `headers` are signed, and their names must be in lower case.
  ///
  /// A body gets its SHA-256 and `Content-MD5`, which locked buckets require. Chunked signatures and the newer checksum
  /// headers are avoided, because many vendors reject them.
  func request(
    _ method: String, host: String, path: String, query: [String: String],
    headers: [String: String], body: Bytes,
    at seconds: Int64
  ) -> HTTP1Request {
    let stamp = Timestamp.text(seconds).filter { $0 != "-" && $0 != ":" }
    let scope = [String(stamp.prefix(8)), region, "s3", "aws4_request"]
    let bodyDigest = sha256(body).hexadecimal
    var fields = headers.merging([
      "host": host, "x-amz-content-sha256": bodyDigest, "x-amz-date": String(stamp),
    ]) { $1 }
    fields["x-amz-security-token"] = credentials.sessionToken
    if method == "PUT" || !body.isEmpty { fields["content-md5"] = Base64.encoded(Self.md5(body)) }
    let sorted = fields.sorted { $0.key < $1.key }
    let names = sorted.map(\.key).joined(separator: ";")
    let path = percentEncoded(path, keepingSlashes: true)
    let query = query.sorted { $0.key < $1.key }.map { "\($0.key)=\(percentEncoded($0.value))" }
      .joined(separator: "&")
    let canonical = [
      method, path, query, sorted.map { "\($0.key):\($0.value)\n" }.joined(), names, bodyDigest,
    ]
    let digest = sha256(Bytes(canonical.joined(separator: "\n").utf8)).hexadecimal
    let text = ["AWS4-HMAC-SHA256", String(stamp), scope.joined(separator: "/"), digest].joined(
      separator: "\n")
    let signature = (scope + [text]).reduce(Bytes("AWS4\(credentials.secret)".utf8)) {
      hmacSHA256(key: $0, Bytes($1.utf8))
    }

    var request = HTTP1Request(method, query.isEmpty ? path : "\(path)?\(query)")
    request.body = body
    for (name, value) in sorted where name != "host" {
      request.headers.append(ByteString(name), ByteString(value))
    }
    request.headers.append(
      "authorization",
      "AWS4-HMAC-SHA256 Credential=\(credentials.keyID)/\(scope.joined(separator: "/")), SignedHeaders=\(names),"
        + " Signature=\(signature.hexadecimal)")
    return request
  }

  private static func md5(_ bytes: Bytes) -> Bytes {
    var digest = Bytes(repeating: 0, count: 16)
    unsafe EVP_Digest(bytes, bytes.count, &digest, nil, EVP_md5(), nil)
    return digest
  }
}
