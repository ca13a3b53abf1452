import KeelsonPrimitives
import Testing

@testable import KeelsonProxy

@Suite("Links in proxied pages")
struct LinkRewriterTests {
  private static func rewritten(_ page: Bytes, chunkBytes: Int) -> Bytes {
    var rewriter = LinkRewriter { $0.hasPrefix("/") ? "/P" + $0 : $0 }
    let chunks = stride(from: 0, to: page.count, by: chunkBytes).map {
      Bytes(page[$0...].prefix(chunkBytes))
    }
    return chunks.flatMap { rewriter.rewrite($0) } + rewriter.finish()
  }

  @Test(
    "get the prefix, which these pages show as /P, wherever the chunks end",
    arguments: [
      #"<a href="/P/next">/text</a> <A class=x HREF = '/P/é'> <img/src=/P/a.png alt="/b"> <a href=relative>"#,
      #"<a title="> href='/x'" href="/P/y" download> <div href="/z"> 1 < 2 <<link href="/P/">"#,
      #"<!-- <a href="/x"> ---> <a href="/P/y"> <!DOCTYPE html> <a href=""> <a href> <a href=>"#,
      #"<script src="/P/a.js">a<<b; '<a href="/x">'</SCRIPT><video poster=/P/a src=/P/b> <a href="/unfinished"#,
    ])
  func pages(expected: ByteString) {
    let page = Bytes(expected.replacing("/P", with: "").utf8)
    for chunkBytes in [1, 2, 7, page.count] {
      #expect(ByteString(decoding: Self.rewritten(page, chunkBytes: chunkBytes)) == expected)
    }
  }

  @Test("leave other encodings alone, and hold back a bounded part of a long tag")
  func bytes() {
    let page = Bytes("<a href=/".utf8) + [0xe9, 0x3e, 0xff]
    #expect(Self.rewritten(page, chunkBytes: 3) == Bytes("<a href=/P/".utf8) + [0xe9, 0x3e, 0xff])

    var rewriter = LinkRewriter { "/P" + $0 }
    let start =
      Bytes(#"<img src="/"#.utf8) + Bytes(repeating: 0x61, count: 3 * LinkRewriter.tagBytesMax)
    let output = rewriter.rewrite(start)
    #expect(start.count - output.count <= LinkRewriter.tagBytesMax)
    #expect(
      output + rewriter.rewrite(Bytes(#""><a href=/>"#.utf8)) == start + #""><a href=/P/>"#.utf8)
  }
}
