import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Webhook addresses")
struct WebhookAddressTests {
  /// Returns a webhook's resolved address, or the error.
  private static func place(_ address: WebhookAddress, _ records: [StoredRecord] = []) -> ByteString
  {
    do throws(WebhookFailure) {
      let place = try address.resolve(records, random: 7)
      return "\(place.host) \(place.port)"
    } catch { return error.message }
  }

  @Test("a URL resolves to its host")
  func urls() {
    let number = WebhookAddress(json(#"{"url": "https://[::1]:8443/a b"}"#))
    #expect(number.authority == "[::1]:8443" && number.serverName == nil)
    #expect(number.path(timeoutSeconds: 5) == "/a%20b?timeout=5s")
    #expect(Self.place(number) == "::1 8443")
    let name = WebhookAddress(json(#"{"url": "https://hook.example"}"#))
    #expect(name.path(timeoutSeconds: 5) == "/?timeout=5s")
    #expect(Self.place(name) == "hook.example 443")
  }

  @Test("a service resolves to a ready endpoint, or to its external name")
  func services() throws {
    let address = WebhookAddress(
      json(#"{"service": {"namespace": "shop", "name": "hook", "path": "/x", "port": 443}}"#))
    #expect(address.authority == "hook.shop.svc:443" && address.serverName == "hook.shop.svc")
    #expect(Self.place(address) == "service \"hook\" not found")
    func service(_ spec: ByteString) throws -> StoredRecord {
      try Samples.record(
        """
        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "hook", "namespace": "shop"},
         "spec": {\(spec)}}
        """)
    }
    let other = try service(#""type": "ClusterIP", "ports": [{"port": 80}]"#)
    #expect(Self.place(address, [other]) == "no service port 443 found for service \"hook\"")
    let found = try service(#""type": "ClusterIP", "ports": [{"port": 443, "name": "https"}]"#)
    #expect(Self.place(address, [found]) == "no endpoints available for service \"hook\"")
    let slice = try Samples.record(
      """
      {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
       "metadata": {"name": "hook-1", "namespace": "shop",
         "labels": {"kubernetes.io/service-name": "hook"}},
       "endpoints": [{"addresses": ["10.1.0.1"], "conditions": {"ready": false}},
         {"addresses": ["10.1.0.2"]}],
       "ports": [{"name": "metrics", "port": 9}, {"name": "https", "port": 8443}]}
      """)
    #expect(Self.place(address, [found, slice]) == "10.1.0.2 8443")
    let outside = try service(#""type": "ExternalName", "externalName": "hook.example""#)
    #expect(Self.place(address, [outside]) == "hook.example 443")
  }
}
