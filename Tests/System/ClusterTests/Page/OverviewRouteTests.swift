import Foundation
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite("the overview page's route")
struct OverviewRouteTests {
  @Test("is served only to browsers: other clients get the same response as before")
  func programs() async throws {
    try await withServer(.keelson) { server in
      for (accepted, status) in [("text/html,*/*;q=0.8", 200), ("*/*", 404)] {
        let response = try await run(
          "/usr/bin/curl", ["-si", "-H", "accept: \(accepted)", "http://\(server.endpoint)/"])
        #expect(response.output.hasPrefix("HTTP/1.1 \(status) "), "\(accepted): \(response.output)")
        #expect(response.output.contains("404 page not found") == (status == 404))
        #expect(response.output.contains("frame-ancestors 'none'") == (status == 200))
      }
    }
  }
}
