import Glibc
import KeelsonPrimitives
import Testing

@Suite("The shared parsers and searches")
struct SharedParserTests {
  @Test(
    "a URL is split into scheme, user, host, port and path",
    arguments: [
      ("https://a:b@c@h:1/p?q=/", "https a:b@c h 1 /p?q=/"), ("http://[::1]", "http - ::1 - "),
      ("[::1]:2379", "- - ::1 2379 "), ("h:/x://y", "- - h  /x://y"),
      ("unix:///a:b", "unix -  - /a:b"),
    ])
  func urls(text: String, parts: String) {
    let url = SplitURL(ByteString(text))
    let found = [url.scheme, url.userInfo, url.host, url.port, url.path].map { $0 ?? "-" }
    #expect(found.joined(separator: " ") == ByteString(parts))
  }

  @Test("dates are those of the C library")
  func calendar() {
    var random = SplitMix64(seed: 1)
    for _ in 0..<2_000 {
      var (seconds, parts) = (Int.random(in: -9_000_000_000...9_000_000_000, using: &random), tm())
      gmtime_r(&seconds, &parts)
      let time = CivilTime(seconds: Int64(seconds))
      let wanted = [parts.tm_year + 1900, parts.tm_mon + 1, parts.tm_mday, parts.tm_wday].map(
        Int.init)
      #expect([time.year, time.month, time.day, time.weekday] == wanted)
      let back = CivilTime.seconds(
        year: time.year, month: time.month, day: time.day, hour: time.hour, minute: time.minute,
        second: time.second)
      #expect(back == Int64(seconds))
    }
  }

  @Test("binary searches find what a linear one finds", arguments: 0..<6)
  func searches(count: Int) {
    let indices = 3..<3 + count
    for wanted in 0..<20 {
      let first = indices.first { 2 * $0 >= wanted } ?? indices.upperBound
      #expect(indices.partitioningIndex { 2 * $0 >= wanted } == first)
      #expect(
        indices.binarySearch { 2 * $0 - wanted } == (first, indices.contains { 2 * $0 == wanted }))
    }
  }
}
