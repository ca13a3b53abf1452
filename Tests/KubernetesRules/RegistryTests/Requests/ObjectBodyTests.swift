import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Request bodies")
struct ObjectBodyTests {
  private static let pod = GroupVersionKind(apiVersion: "v1", kind: "Pod")

  private func read(
    _ text: ByteString, _ form: ObjectEncoding = .json, as kind: GroupVersionKind = pod,
    _ validation: ValidationMode = .warn
  ) throws -> ObjectBody {
    try ObjectBody(
      Bytes(text.utf8), form, as: kind, kinds: .kubernetes, validation: validation)
  }

  private func refusal(_ text: ByteString, _ validation: ValidationMode = .warn) -> ByteString {
    do throws(APIError) {
      _ = try ObjectBody(
        Bytes(text.utf8), as: Self.pod, kinds: .kubernetes, validation: validation)
      return ""
    } catch {
      return error.message
    }
  }

  @Test("invalid characters are handled as by Go's decoder")
  func brokenText() throws {
    let kind = GroupVersionKind(apiVersion: "v1", kind: "ConfigMap")
    let escapes = [
      (#"\ud800"#, "\u{fffd}"), (#"\ud800\n"#, "\u{fffd}\n"), (#"\udc00x"#, "\u{fffd}x"),
      (#"\ud800\ud83d\ude00"#, "\u{fffd}😀"), (#"\ud800\u0041"#, "\u{fffd}A"),
    ].map { (Bytes($0.utf8), $1) }
    let bytes: [(Bytes, ByteString)] = [
      ([0xff], "\u{fffd}"), ([0xe2, 0x82], "\u{fffd}\u{fffd}"),
      ([0xed, 0xa0, 0x80, 0x61], "\u{fffd}\u{fffd}\u{fffd}a"),
    ]
    for (written, wanted) in escapes + bytes {
      let text = Bytes(#"{"data":{"a":""#.utf8) + written + Bytes(#""}}"#.utf8)
      let body = try ObjectBody(text, as: kind, kinds: .kubernetes)
      #expect(body.object[path: "data", "a"] == .string(wanted), "\(written)")
    }
  }

  @Test("unknown or duplicate fields are rejected, reported or ignored")
  func strictness() throws {
    let text = """
      {"metadata": {"name": "a"}, "spec": {"nodeNam": "n", "nodeName": "a", "nodeName": "b",
       "containers": [{"image": "a", "nme": 1}]}}
      """
    let errorMessages = [
      "unknown field \"spec.nodeNam\"", "duplicate field \"spec.nodeName\"",
      "unknown field \"spec.containers[0].nme\"",
    ]
    let body = try read(text)
    #expect(body.warnings == errorMessages)
    #expect(body.object[path: "spec", "nodeName"] == "b")
    #expect(body.object[path: "spec", "nodeNam"] == nil)
    #expect(try read(text, .json, as: Self.pod, .ignore).warnings.isEmpty)
    #expect(
      refusal(text, .strict)
        == "Pod in version \"v1\" cannot be handled as a Pod: strict decoding error: "
        + errorMessages.joined(separator: ", "))
  }

  @Test(
    "values of a wrong type are reported as Go's decoder reports them",
    arguments: [
      (#"{"spec": 1}"#, "cannot unmarshal number into Go struct field Pod.spec of type v1.PodSpec"),
      (
        #"{"spec": {"containers": [{"ports": [{"containerPort": 1.5}]}]}}"#,
        "cannot unmarshal number 1.5 into Go struct field "
          + "ContainerPort.spec.containers.ports.containerPort of type int32"
      ),
      (
        #"{"spec": {"volumes": [{"secret": []}]}}"#,
        "cannot unmarshal array into Go struct field Volume.spec.volumes.VolumeSource.secret of type "
          + "v1.SecretVolumeSource"
      ),
      (
        #"{"spec": {"restartPolicy": true}}"#,
        "cannot unmarshal bool into Go struct field PodSpec.spec.restartPolicy of type "
          + "v1.RestartPolicy"
      ),
      (
        #"{"spec": {"containers": [{"livenessProbe": {"tcpSocket": {"port": false}}}]}}"#,
        "cannot unmarshal bool into Go value of type int32"
      ),
      (
        #"{"metadata": {"creationTimestamp": "2026-13-01T00:00:00Z"}}"#,
        #"parsing time "2026-13-01T00:00:00Z": month out of range"#
      ),
      (#"{"metadata": {"creationTimestamp": "2026-02-29T00:00:00Z"}}"#, "\": day out of range"),
      (#"{"metadata": {"creationTimestamp": "2026-02-29T24:00:00Z"}}"#, "\": hour out of range"),
      (#"{"metadata": {"creationTimestamp": "2026-02-28T00:00:60Z"}}"#, "\": second out of range"),
      (
        #"{"metadata": {"creationTimestamp": "2026-02-28T00:00:00.5+00:61"}}"#,
        "\": time zone offset minute out of range"
      ),
      (
        #"{"spec": {"priority": 1.0}}"#,
        "cannot unmarshal number 1.0 into Go struct field PodSpec.spec.priority of type int32"
      ),
      (
        #"{"spec": {"terminationGracePeriodSeconds": 1e400}}"#, "the number is too large"
      ),
      (
        #"{"spec": {"containers": [{"livenessProbe": {"tcpSocket": {"port": 8e1}}}]}}"#,
        "cannot unmarshal number 80.0 into Go value of type int32"
      ),
      (#"{"spec": {"containers": [{"resources": {"limits": {"cpu": "1K"}}}]}}"#, "suffix"),
    ])
  func types(text: ByteString, message: ByteString) {
    #expect(refusal(text).contains(message), "\(refusal(text))")
  }

  @Test("integers in the metadata of custom resources may be written as 1.0")
  func customMetadata() throws {
    let kind = GroupVersionKind(apiVersion: "shop.example/v1", kind: "Gadget")
    let text = #"{"metadata": {"name": "g", "generation": 1.0}, "spec": {"size": 3.0}}"#
    let body = try ObjectBody(Bytes(text.utf8), as: kind, kinds: RequestPathTests.table)
    #expect(body.object[path: "metadata", "generation"] == 1)
    #expect(body.object[path: "spec", "size"] == 3)
  }

  @Test(
    "invalid JSON is reported as Go's decoder reports it",
    arguments: [
      ("", "unexpected end of JSON input"), ("{\"a\":1", "unexpected end of JSON input"),
      ("x", "invalid character 'x' looking for beginning of value"),
      ("{a", "invalid character 'a' looking for beginning of object key string"),
      ("{\"a\" 1}", "invalid character '1' after object key"),
      ("{\"a\":1 2}", "invalid character '2' after object key:value pair"),
      ("[1 2]", "invalid character '2' after array element"),
      ("1 2", "invalid character '2' after top-level value"),
      ("trie", "invalid character 'i' in literal true (expecting 'u')"),
      ("\"\n\"", "invalid character '\\n' in string literal"),
      ("\"\\x\"", "invalid character 'x' in string escape code"),
      ("-a", "invalid character 'a' in numeric literal"),
      ("1.a", "invalid character 'a' after decimal point in numeric literal"),
    ])
  func syntax(text: ByteString, errorMessage: ByteString) {
    #expect(JSONErrorMessage.text(Bytes(text.utf8)) == errorMessage)
    #expect(refusal(text).contains(errorMessage))
  }

  @Test("valid JSON causes no error")
  func sound() {
    for text in [
      "{}", "[]", " {\"a\": [1, -0.5e+3, \"\\u00e4\", null, {\"b\": {}}], \"c\": true} ",
    ] {
      #expect(JSONErrorMessage.text(Bytes(text.utf8)) == nil)
    }
  }

  @Test("objects are also accepted as YAML and protobuf")
  func forms() throws {
    let yaml = try read("metadata: {name: a}\nspec: {nodeName: n1}\n", .yaml)
    #expect(yaml.object["kind"] == "Pod")
    let bytes = try ObjectCodec.encode(yaml.object, as: .protobuf).bytes
    let body = try ObjectBody(bytes, .protobuf, as: Self.pod, kinds: .kubernetes)
    #expect(body.object.string("spec", "nodeName") == "n1")
    #expect(throws: APIError.self) {
      try ObjectBody(Bytes("{}".utf8), .protobuf, as: Self.pod, kinds: .kubernetes)
    }
  }

  @Test("another kind or version than the path's is refused")
  func kinds() {
    #expect(refusal(#"{"kind": "Node"}"#).contains("converting (v1.Node) to (core.Pod)"))
    #expect(refusal(#"{"kind": "Nod"}"#).contains("no kind \"Nod\" is registered"))
    #expect(refusal(#"{"apiVersion": "v2"}"#).contains("does not match the expected API version"))
    #expect(refusal(#"{"kind": 1}"#).contains("Go struct field .kind of type string"))
  }

  @Test("bodies above the limits are rejected, and long ones are decoded quickly")
  func bounds() throws {
    let long = Bytes(repeating: 0x20, count: ObjectBody.bytesMax + 1)
    #expect(throws: APIError.tooLarge(bytesMax: 3_145_728)) {
      try ObjectBody(long, as: Self.pod, kinds: .kubernetes)
    }
    let deep = ByteString(repeating: "[", count: 100_000)
    #expect(refusal(deep).contains("couldn't get version/kind"))
    // Many names, and many of them twice.
    let names = (0..<100_000).map { "\"n\($0 / 2)\":\"\"" }.joined(separator: ",")
    let body = try read("{\"metadata\": {\"labels\": {\(names)}}}")
    #expect(body.warnings.count == 100)
    #expect(body.object[path: "metadata", "labels"]?.object?.count == 50_000)
  }

  @Test("unknown options are rejected")
  func options() throws {
    #expect(try WriteOptions([.init("dryRun", "All")], kind: "CreateOptions").isDryRun)
    for (name, value) in [
      ("dryRun", "x"), ("fieldValidation", "strict"), ("propagationPolicy", "x"),
    ] {
      #expect(throws: APIError.self) {
        try WriteOptions([.init(name, value)], kind: "DeleteOptions")
      }
    }
    let options = try WriteOptions(
      deletion: Bytes(
        #"""
        {"kind": "DeleteOptions", "apiVersion": "apps/v1", "gracePeriodSeconds": 5,
         "preconditions": {"uid": "u"}, "propagationPolicy": "Foreground"}
        """#.utf8))
    #expect(options.gracePeriodSeconds == 5 && options.uid == "u")
    #expect(options.propagationPolicy == .foreground)
    // Clients send the options as a kind of the API group that they address.
    let body = try ObjectCodec.encode(
      json(#"{"apiVersion": "v1", "kind": "DeleteOptions", "gracePeriodSeconds": 7}"#),
      as: .protobuf
    ).bytes
    var named: Bytes = []
    let content = try StorageEnvelope(body).content
    ProtobufEnvelope.append(
      GroupVersionKind(apiVersion: "apps/v1", kind: "DeleteOptions"), count: content.count,
      to: &named)
    named += body[content]
    ProtobufEnvelope.appendEnd(to: &named)
    let binary = try WriteOptions(
      deletion: named, contentType: ObjectEncoding.protobuf.mediaType)
    #expect(binary.gracePeriodSeconds == 7)
  }
}
