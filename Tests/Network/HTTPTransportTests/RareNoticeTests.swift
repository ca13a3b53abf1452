import KeelsonPrimitives
import Testing

@testable import KeelsonHTTPServer
@testable import KeelsonHTTPTransport

@Suite("A listener's log message about certificates")
struct RareNoticeTests {
  @Test("is logged once a minute, and only a bounded number are tracked")
  func bound() {
    let notices = NoticeThrottle()
    let start = ContinuousClock.Instant.now
    #expect(notices.isDue("a", at: start))
    #expect(!notices.isDue("a", at: start + .seconds(59)))
    #expect(notices.isDue("a", at: start + .seconds(60)))
    let later = start + .seconds(61)
    let told = (0..<200).filter { notices.isDue("\($0)", at: later) }
    #expect(told.count == TransportLimits.certificateNotices - 1)
    #expect(notices.isDue("another", at: later + .seconds(60)))
  }

  @Test("is readable, without the library's source file names")
  func words() {
    let text =
      "handshakeFailed(sslError([Error: 1 error:100000b8:SSL routines:OPENSSL_internal:NO_SHARED_CIPHER at /home/x/ssl/extensions.cc:12]))"
    #expect(TLSFailure.words(of: text) == "no shared cipher")
  }
}
