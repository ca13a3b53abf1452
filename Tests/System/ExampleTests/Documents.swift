import Foundation
import KeelsonProcessHarness

/// Reads the examples in the documents, so that tests can compare them with actual behaviour.
enum Documents {
  /// The checkout.
  static let root = Programs.packageRoot

  /// A file of the checkout.
  static func text(_ path: String) throws -> String {
    try String(contentsOfFile: root + "/" + path, encoding: .utf8)
  }

  /// Returns the first fenced block after a heading, without its fences.
  static func block(of path: String, under heading: String) throws -> String {
    let text = try text(path)
    guard let start = text.range(of: "\n\(heading)\n"),
      let open = text[start.upperBound...].firstMatch(of: /(?m)^```\w*\n/),
      let close = text[open.range.upperBound...].range(of: "\n```")
    else { throw HarnessError("\(path) has no block under \(heading)") }
    return String(text[open.range.upperBound..<close.lowerBound]) + "\n"
  }
}

/// Returns a search path with our programs and the third-party ones, in lookup order.
func searchPath() throws -> String {
  let ours = try Programs.folder()
  let peers = URL(filePath: try Programs.peer("bin/etcdctl")).deletingLastPathComponent().path
  return "\(ours):\(peers):/usr/local/bin:/usr/bin:/bin"
}
