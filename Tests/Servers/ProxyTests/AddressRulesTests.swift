import KeelsonDocuments
import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonProxy

/// None of these tests opens a connection or asks a name server.
@Suite("The addresses to which a member proxies")
struct AddressRulesTests {
  private func refusal(_ text: ByteString, port: Int = 80, allowsLoopback: Bool = false) throws
    -> ByteString?
  {
    var rules = AddressRules()
    (rules.allowsLoopback, rules.storePorts, rules.otherPorts) = (
      allowsLoopback, [2_379, 443], [2_381]
    )
    return rules.refusal(of: try #require(IPAddress(text)), port: port) { $0.text == "192.0.2.1" }
  }

  @Test(
    "link-local, metadata and non-unicast addresses are refused in every notation",
    arguments: [
      "169.254.0.1", "169.254.169.254", "fe80::1", "febf::1", "::ffff:a9fe:1", "64:ff9b::a9fe:1",
      "::a9fe:1",
      "fd00:ec2::254", "100.100.100.200", "0.0.0.0", "0.1.2.3", "::", "::ffff:0:0", "224.0.0.1",
      "ff02::1", "255.255.255.255",
    ])
  func forbidden(_ text: ByteString) throws {
    #expect(try refusal(text, allowsLoopback: true) != nil)
  }

  @Test(
    "other addresses are allowed",
    arguments: ["10.0.0.1", "169.255.0.1", "240.0.0.1", "fd00::1", "2001:db8::1", "192.0.2.1"])
  func allowed(_ text: ByteString) throws { #expect(try refusal(text) == nil) }

  @Test("loopback needs its flag", arguments: ["127.0.0.1", "127.9.9.9", "::1", "::ffff:7f00:1"])
  func loopback(_ text: ByteString) throws {
    #expect(try refusal(text) != nil)
    #expect(try refusal(text, allowsLoopback: true) == nil)
    #expect(try refusal(text, port: 2_381, allowsLoopback: true) != nil)
  }

  @Test("the store's ports are refused everywhere, and common ports at members")
  func ports() throws {
    for port in [2_379, 0, 65_536 + 2_379] { #expect(try refusal("192.0.2.9", port: port) != nil) }
    for port in [2_381, 443] {
      #expect(try refusal("192.0.2.1", port: port) != nil)
      #expect(try refusal("192.0.2.9", port: port) == nil)
    }
  }

  @Test("a name is resolved once, and all of its addresses are checked (CVE-2020-8562)")
  func rebinding() async throws {
    let answers = Mutex<[Set<ByteString>]>([["192.0.2.9"], ["192.0.2.9", "::1"], []])
    let resolver = AddressResolver(
      AddressRules(), members: { [] }, lookUp: { _ in answers.withLock { $0.removeFirst() } })
    #expect(try await resolver.addresses(of: "node", port: 80) == ["192.0.2.9"])
    let second = await #expect(throws: AddressResolver.Failure.self) {
      try await resolver.addresses(of: "node", port: 80)
    }
    #expect(second?.message.contains("loopback") == true)
    await #expect(throws: AddressResolver.Failure.unresolved("node")) {
      try await resolver.addresses(of: "node", port: 80)
    }
  }

  @Test("the ports that other members advertise are refused", arguments: [443, 12_379])
  func otherMembers(_ port: Int) async {
    let resolver = AddressResolver(
      AddressRules(), members: { [("peer", port)] }, lookUp: { _ in ["192.0.2.2"] })
    await #expect(
      throws: AddressResolver.Failure.refused("192.0.2.2:\(port): members listen on this port")
    ) {
      try await resolver.addresses(of: "192.0.2.2", port: port)
    }
  }
}
