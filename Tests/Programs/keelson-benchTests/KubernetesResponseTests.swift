import NIOCore
import KeelsonTestSupport
import Testing

@testable import keelson_bench

@Suite("Responses of the Kubernetes API", .release)
struct KubernetesResponseTests {
  /// Parses a response that arrives in chunks of a given length.
  private func read(
    _ text: String, by length: Int
  ) -> (responses: [KubernetesResponse], body: String) {
    var reader = KubernetesResponseReader()
    var responses: [KubernetesResponse] = []
    var body = ""
    var rest = text.utf8[...]
    while !rest.isEmpty {
      reader.add(ByteBuffer(bytes: rest.prefix(length)))
      rest = rest.dropFirst(length)
      while let response = reader.next({ body += String(decoding: $0, as: UTF8.self) }) {
        responses.append(response)
      }
    }
    return (responses, body)
  }

  @Test("are separated from their framing, however they arrive", arguments: [1, 2, 7, 1_000])
  func pieces(length: Int) {
    // A watch has one event per line, so lines are counted.
    let watch =
      "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n"
      + "a\r\n{\"a\":\"b\"}\n\r\n6\r\n{}\n{}\n\r\n0\r\n\r\n"
    let short = "HTTP/1.1 201 Created\r\ncontent-length: 2\r\n\r\n{}"
    let found = read(watch + short, by: length)
    #expect(found.body == "{\"a\":\"b\"}\n{}\n{}\n{}")
    #expect(
      found.responses == [
        KubernetesResponse(status: 200, byteCount: 16),
        KubernetesResponse(status: 201, byteCount: 2),
      ])
  }

  @Test("without a body are complete with their head", arguments: ["content", "Content"])
  func empty(name: String) {
    let found = read("HTTP/1.1 200 OK\r\n\(name)-length: 0\r\n\r\n", by: 9)
    #expect(found.responses == [KubernetesResponse(status: 200, byteCount: 0)])
  }
}
