import KeelsonIdentity
import KeelsonPrimitives
import Testing

@Suite("Users of Kubernetes")
struct StaticTokenTests {
  @Test("are read from a certificate, with the organizations as groups")
  func certificates() {
    let user = CertificateSubject.user(TestKeys.certificateOfAnn)
    #expect(user?.name == "ann" && user?.groups == ["Keelson"])
    #expect(CertificateSubject.user(TestKeys.certificateOfTwo) == nil)
    #expect(CertificateSubject.user(TestKeys.namelessCertificate) == nil)
    for count in stride(from: 0, to: TestKeys.certificateOfAnn.count, by: 7) {
      _ = CertificateSubject.user(Bytes(TestKeys.certificateOfAnn.prefix(count)))
    }
  }

  @Test("are found by their tokens")
  func tokens() throws {
    let text = "t1,ann,1\r\n\r\n\"t,2\",\"a \"\"b\"\"\",2,\"devs,team\"\nt3,bob,,ops"
    let tokens = try StaticTokens(Bytes(text.utf8))
    #expect(tokens.user(of: "t1")?.name == "ann" && tokens.user(of: "t1")?.groups == [])
    let second = tokens.user(of: "t,2")
    #expect(second?.name == "a \"b\"" && second?.uid == "2" && second?.groups == ["devs", "team"])
    #expect(tokens.user(of: "t3")?.groups == ["ops"])
    #expect(tokens.user(of: "") == nil && tokens.user(of: "t") == nil)
  }

  @Test("are found in a file with CR line ends, and spaces after commas")
  func lenient() throws {
    let tokens = try StaticTokens(Bytes("t1, ann, 1, \"devs, a team\"\rt2,bob,2\r".utf8))
    #expect(tokens.user(of: "t1")?.name == "ann")
    #expect(tokens.user(of: "t1")?.groups == ["devs", "a team"])
    #expect(tokens.user(of: "t2")?.uid == "2")
  }

  @Test("are found in a file that starts with a byte-order mark")
  func mark() throws {
    let tokens = try StaticTokens([0xEF, 0xBB, 0xBF] + Bytes("t1,ann,1\r\n".utf8))
    #expect(tokens.user(of: "t1")?.name == "ann")
    // In a legacy encoding such as Latin-1, two different names could decode to the same one.
    let latin = Bytes("t,Jos".utf8) + [0xE9, 0x2C, 0x31]
    #expect(throws: IdentityError.self) { try StaticTokens(latin) }
  }

  @Test(
    "are rejected if a line is malformed, with its number",
    arguments: [
      ("a,b,c\nt,ann", "line 2"), ("t,ann,1\n,bob,2", "line 2"), ("t,,1", "user name"),
      ("t\"x,ann,1", "quote"), ("t,\"ann,1\n", "not closed"),
      ("a,b,c\rt,ann,1,\"devs\" # x", "line 2: unexpected text"),
    ])
  func mistakes(text: String, reason: String) {
    let error = #expect(throws: IdentityError.self) { try StaticTokens(Bytes(text.utf8)) }
    #expect(error?.description.contains(reason) ?? false)
  }
}
