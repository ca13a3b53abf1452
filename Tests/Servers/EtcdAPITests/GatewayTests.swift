import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonReplicaCore
import SwiftProtobuf
import Testing

@testable import KeelsonEtcdAPI

@Suite("the components of the JSON gateway")
struct GatewayTests {
  private func values(_ text: String) -> [String] {
    var values = JSONValueSplitter(Bytes(text.utf8))
    var found: [String] = []
    while true {
      do throws(CallStatus) {
        guard let value = try values.next() else { return found }
        found.append(String(decoding: value, as: UTF8.self))
      } catch { return found + ["! " + error.message] }
    }
  }

  @Test("a body is split where its values end, whatever their strings contain")
  func cutting() {
    #expect(values("") == [])
    #expect(values(" \n\t ") == [])
    #expect(values(#"{"a":"}\"{"}  {"b":[{}]}null"#) == [#"{"a":"}\"{"}"#, #"{"b":[{}]}"#, "{}"])
    #expect(values(#"{"a":"#) == ["! the request ends inside a JSON value"])
    #expect(values(#"{"a":"}"#) == ["! the request ends inside a JSON value"])
    #expect(values("{} x") == ["{}", "! the request is not a JSON object"])
    #expect(values("[1]") == ["! the request is not a JSON object"])
  }

  @Test("names, numbers and enums are accepted in every spelling, and returned in one")
  func spellings() throws {
    let texts = [
      #"{"key":"YQ==","range_end":"Yg==","limit":"5","sort_order":"DESCEND","keys_only":true}"#,
      #"{"key":"YQ==","rangeEnd":"Yg==","limit":5,"sortOrder":2,"keysOnly":true,"x":[{}]}"#,
    ]
    for text in texts {
      let message = try GatewayJSON.protobuf(
        from: Bytes(text.utf8), as: Etcdserverpb_RangeRequest.self)
      let told = try GatewayJSON.text(ofProtobuf: message, as: Etcdserverpb_RangeRequest.self)
      #expect(String(decoding: told, as: UTF8.self) == texts[0])
    }
  }

  @Test("redundant escapes are decoded, line ends in base64 are dropped, and other text is kept")
  func escapes() throws {
    func plain(_ text: String) -> String {
      String(
        decoding: JSONStringNormalizer.plain(
          Bytes(text.utf8),
          bytesFields: Set(
            GatewayJSON.bytesFields(of: Etcdserverpb_PutRequest.self).map(ByteString.init))),
        as: UTF8.self)
    }
    for (text, expected) in [
      (#"{"key":"YQ\u003d\u003D"}"#, #"{"key":"YQ=="}"#),
      (#"{"k\u0065y" : "Y\nQ=\r\n=\u000a"}"#, #"{"key" : "YQ=="}"#),
      (#"{"name":"a\nb\u0041","value":"\/\u002B"}"#, #"{"name":"a\nbA","value":"/+"}"#),
      (#"{"key":["a\n","b\n"],"x":"\n"}"#, #"{"key":["a","b"],"x":"\n"}"#),
      (#"{"a":"\"\\\u0022\u005c\u00e4\ud83d\t"}"#, #"{"a":"\"\\\u0022\u005c\u00e4\ud83d\t"}"#),
      (#"{"key":"\u00"}"#, #"{"key":"\u00"}"#), (#"{"key":"\u+041"}"#, #"{"key":"\u+041"}"#),
      (#"{"key":"a\"#, #"{"key":"a\"#), (#"\"#, #"\"#), (#"{"key":"\u0041"#, #"{"key":"A"#),
    ] { #expect(plain(text) == expected) }
    let message = try GatewayJSON.protobuf(
      from: Bytes(#"{"key":"YQ\u003d\u003d","value":"YWJj\nYWJj\n"}"#.utf8),
      as: Etcdserverpb_PutRequest.self)
    #expect(try Etcdserverpb_PutRequest(serializedBytes: message).value == Data("abcabc".utf8))
    let lock = try GatewayJSON.protobuf(
      from: Bytes(#"{"name":"YWJj\n"}"#.utf8), as: V3lockpb_LockRequest.self)
    #expect(try V3lockpb_LockRequest(serializedBytes: lock).name == Data("abc".utf8))
  }

  @Test("the fields that are decoded as base64 match the requests' protobuf definitions")
  func bytesFields() throws {
    let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(
      path: "../../../Sources/Network/EtcdProtocol/proto")
    for (file, fields) in [
      ("etcdserverpb", GatewayJSON.bytesFields(of: Etcdserverpb_PutRequest.self)),
      ("v3lockpb", GatewayJSON.bytesFields(of: V3lockpb_LockRequest.self)),
      ("v3electionpb", GatewayJSON.bytesFields(of: V3electionpb_CampaignRequest.self)),
    ] {
      let text = try String(contentsOf: folder.appending(path: file + ".proto"), encoding: .utf8)
      var (isReply, found) = (false, 0)
      for line in text.split(separator: "\n") {
        if let message = line.firstMatch(of: /^message (\w+)/) {
          isReply = message.1.hasSuffix("Response")
        }
        guard !isReply, let field = line.firstMatch(of: /(bytes|string) (\w+) = \d+;/) else {
          continue
        }
        #expect(fields.contains(String(field.2)) == (field.1 == "bytes"), "\(file): \(line)")
        found += 1
      }
      #expect(found > 0)
    }
  }

  @Test("numbers that etcd never omits are returned when they are zero, and others are not")
  func zeros() throws {
    let form = try #require(GatewayMethod.all.first { $0.path == "/v3/maintenance/status" })
    func told(_ status: Etcdserverpb_StatusResponse) throws -> String {
      String(decoding: try form.response(try status.serializedBytes()), as: UTF8.self)
    }
    #expect(
      try told(.init())
        == #"{"dbSize":"0","raftIndex":"0","raftTerm":"0","raftAppliedIndex":"0","dbSizeInUse":"0"}"#
    )
    let status = Etcdserverpb_StatusResponse.with {
      $0.dbSize = 5
      $0.errors = [#""dbSizeInUse":"#]
    }
    #expect(try told(status).contains(#""dbSize":"5""#))
    #expect(try told(status).hasSuffix(#""dbSizeInUse":"0"}"#))
  }

  @Test("a stream's errors have a code, and a cancelled request gets 499")
  func streamErrors() {
    let status = CallStatus(.cancelled, #"a "b""#)
    #expect(status.httpStatus.code == 499)
    let line = String(decoding: status.gatewayLine, as: UTF8.self)
    #expect(line.hasPrefix(#"{"error":{"code":1,"grpc_code":1,"http_code":499,"#))
    #expect(line.hasSuffix(#""message":"a \"b\"","http_status":"Client Closed Request"}}"# + "\n"))
  }

  @Test("nested transactions are decoded as deep as the API allows, and no deeper")
  func depth() throws {
    func nested(_ depth: Int) -> Bytes {
      let open = #"{"success":[{"request_txn":"#
      return Bytes(
        (String(repeating: open, count: depth) + "{}" + String(repeating: "}]}", count: depth)).utf8
      )
    }
    _ = try GatewayJSON.protobuf(
      from: nested(ReplicaLimits.transactionDepth), as: Etcdserverpb_TxnRequest.self)
    let refused = Result { () throws(CallStatus) in
      try GatewayJSON.protobuf(from: nested(100_000), as: Etcdserverpb_TxnRequest.self)
    }
    guard case .failure(let status) = refused else {
      Issue.record("a transaction without a bottom was read")
      return
    }
    #expect(status.code == .invalidArgument)
  }

  @Test("every path is distinct and below /v3/")
  func paths() {
    let paths = GatewayMethod.all.map(\.path)
    #expect(Set(paths).count == paths.count)
    #expect(paths.count == 51)
    #expect(paths.allSatisfy { $0.hasPrefix("/v3/") })
  }

  @Test(
    "the host name is the request's host without its port",
    arguments: [
      ("a.example", "a.example"), ("a.example:2379", "a.example"), ("[::1]:2379", "::1"),
      ("::1", "::1"), ("", ""),
    ])
  func hosts(_ authority: String, _ name: String) {
    let request = HTTPRequest(method: "GET", path: "/", headers: [("host", ByteString(authority))])
    #expect(ClientHTTPHandler.hostName(of: request) == ByteString(name))
    for (own, expected) in [("b.example:1", "b.example"), ("", name)] {
      let both: Headers = [("host", ByteString(authority)), (":authority", ByteString(own))]
      let request = HTTPRequest(method: "GET", path: "/", headers: both)
      #expect(ClientHTTPHandler.hostName(of: request) == ByteString(expected))
    }
  }
}
