import KeelsonDocuments
import KeelsonHTTPTransport
import KeelsonPrimitives
import Testing

@testable import KeelsonConsole
@testable import KeelsonKubernetesConnection

@Suite("The console's server")
struct ConsoleTests {
  @Test(
    "responds only to its own page",
    arguments: [
      ("127.0.0.1:2390", nil, true), ("localhost:1", "http://localhost:1", true),
      ("other.example:2390", nil, false), ("localhost.example", nil, false),
      ("localhost:1", "http://localhost:2", false), ("localhost:1", "null", false),
    ] as [(String, String?, Bool)])
  func origins(host: String, origin: String?, isOwn: Bool) {
    var headers: Headers = [("host", ByteString(host))]
    if let origin { headers.append("origin", ByteString(origin)) }
    #expect(ConsoleHandler.isOwn(headers) == isOwn)
  }

  @Test("lists every key but those of objects and of the cluster's credentials")
  func hiddenKeys() {
    var ranges: [KeyRange] = []
    var next: Bytes? = []
    while let start = next, let range = KeyBrowser.visibleKeys(below: [], from: start) {
      ranges.append(range)
      next = range.upperBound
    }
    let keys = ["/a", "/keelson/ca", "/keelson0", "/registry/secrets/a/b", "/registry", "z"]
    let listed = keys.filter { key in ranges.contains { $0.contains(Bytes(key.utf8)) } }
    #expect(listed == ["/a", "/keelson0", "/registry", "z"])
  }

  @Test("reads back any key that it has shown")
  func keyText() throws {
    for byte in UInt8.min ... .max {
      let key = [byte] + Bytes(#""\x41ä"#.utf8)
      #expect(try KeyText.key(KeyText.escaped(key)) == key)
    }
  }

  @Test("shows the start of a long value, and a binary one in hexadecimal")
  func values() {
    #expect(KeyText.excerpt(of: [0, 0xFF]).text == "00 ff")
    let long = Bytes(repeating: 0x61, count: ConsoleLimits.textBytes + 1)
    #expect(KeyText.excerpt(of: long).byteCount == ConsoleLimits.textBytes)
  }

  @Test("offers commands without the user's token or password")
  func commands() throws {
    var origin = KubernetesAccess.Origin()
    origin.paths = ["/config"]
    origin.context = "prod"
    var flags = KubeconfigSelection()
    flags.clusterFields = try yaml("server: 'https://ann:secret@host:1'")
    flags.userFields = try yaml("token: secret")

    let context = CommandContext(origin, overrides: flags).value
    #expect(
      context.list("flags") == [
        "--kubeconfig=/config", "--context=prod", "--server=https://host:1",
      ])
    #expect(context["needsToken"] == true)
  }
}
