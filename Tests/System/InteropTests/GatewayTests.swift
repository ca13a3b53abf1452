import Foundation
import KeelsonProcessHarness
import Testing

@Suite("the JSON gateway", .serialized)
struct GatewayTests {
  /// A response as curl printed it.
  private struct Shown: Hashable {
    var head: [String]
    var body: String
  }

  @Test(
    "responds as etcd's gateway does, line by line",
    .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
  func sameResponses() async throws {
    var shown: [[Shown]] = []
    for kind in [ServerProcess.Kind.etcd, .underTest] {
      // Only etcd allows all origins and hosts by default.
      try await withServer(kind, flags: ["--cors=*", "--host-whitelist=*"]) { server in
        var responses: [Shown] = []
        for request in GatewayRequest.table {
          responses.append(try await Self.sendRequest(request, server))
        }
        shown.append(responses)
      }
    }
    for (index, request) in GatewayRequest.table.enumerated() {
      let (theirs, ours) = (shown[0][index], shown[1][index])
      if let newer = request.newer {
        #expect(ours.head[0].contains(" \(newer.status) ") && ours.body == newer.body)
        continue
      }
      if theirs == ours { continue }
      let requested =
        "\(request.path) \(request.body ?? "") \(request.options.joined(separator: " "))"
      Issue.record("\(requested)\netcd: \(theirs)\nkeelson: \(ours)")
    }
  }

  private static func sendRequest(_ request: GatewayRequest, _ server: ServerProcess) async throws
    -> Shown
  {
    var words = ["-sSiN", "--max-time", "20", "http://" + server.endpoint + request.path]
    if let body = request.body { words += ["-X", "POST", "-d", body] }
    let child = try ChildProcess("/usr/bin/curl", words + request.options, in: server.folder.path)
    if let lines = request.lines {
      let hasAll = try await child.wait(seconds: 30) { lineCount(body(of: $0.output)) >= lines }
      #expect(hasAll || child.exitCode == 0, "\(server.kind), \(request.path): \(child.output)")
      child.kill()
    } else {
      #expect(try await child.wait(seconds: 30) == 0, "\(request.path): \(child.errors)")
    }
    let text = child.output.replacingOccurrences(of: "\r\n", with: "\n")
    guard let gap = text.range(of: "\n\n") else { return Shown(head: [text], body: child.errors) }
    // The code depends on which side of etcd's gateway notices the timeout first.
    if request.options.contains(where: { $0.hasPrefix("Grpc-Timeout") }),
      text.contains("deadline exceeded")
    {
      return Shown(head: ["the time is over"], body: "")
    }
    let head = text[..<gap.lowerBound].split(separator: "\n").map(String.init)
    return Shown(head: Self.headFields(head), body: masked(String(text[gap.upperBound...])))
  }

  private static func body(of output: String) -> Substring {
    guard let gap = output.range(of: "\r\n\r\n") else { return "" }
    return output[gap.upperBound...]
  }

  private static func lineCount(_ text: Substring) -> Int { text.utf8.count { $0 == 10 } }

  /// Normalizes what no client depends on: lengths, dates, and the case and order of names.
  private static func headFields(_ lines: [String]) -> [String] {
    let fields = lines.dropFirst().map { line in
      let sides = line.split(separator: ":", maxSplits: 1)
      return sides[0].lowercased() + ":" + (sides.count > 1 ? sides[1] : "")
    }
    // The last one was added in etcd 3.6.
    let ignored = ["date:", "content-length:", "connection:", "www-authenticate:"]
    return [lines[0]]
      + fields.filter { field in !ignored.contains { field.hasPrefix($0) } }.sorted()
  }

  private static let masks: [(NSRegularExpression, String)] = [
    (#""(cluster_id|member_id|raft_term|leader|dbSize|dbSizeInUse|raft\w+)":"\d+""#, #""$1":"N""#),
    (#""hash":\d+"#, #""hash":N"#), (#"127\.0\.0\.1:\d+"#, "ADDRESS"),
    (#""version":"\d+\.\d+\.\d+""#, #""version":"V""#),
    (#""ID":"\d{6,}""#, #""ID":"N""#), (#""TTL":"7[12]\d\d""#, #""TTL":"N""#),
    (#""token":"[^"]*""#, #""token":"T""#),
    // Fields that are newer than the etcd under comparison.
    (#""error":\{"code":\d+,"#, #""error":{"#),
    (#","storageVersion":"[^"]*"|,"dbSizeQuota":"\d+"|,"downgradeInfo":\{\}"#, ""),
    // Masks the description of an unparsable body, but not the status of the rejection.
    (
      #""error":"(?!etcdserver|grpc|context|election|Not Found|\\")[^"]*(\\"[^"]*)*","code":(\d),.*"#,
      #""error":"TEXT","code":$2"#
    ),
  ].map { (try! NSRegularExpression(pattern: $0.0), $0.1) }

  private static func masked(_ body: String) -> String {
    var body = body
    for (expression, template) in masks {
      body = expression.stringByReplacingMatches(
        in: body, range: NSRange(body.startIndex..., in: body), withTemplate: template)
    }
    return body
  }
}
