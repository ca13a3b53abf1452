import Foundation
import KeelsonProcessHarness
import Testing

/// A golden file next to the tests. KEELSON_REWRITE=1 rewrites it.
struct Golden {
  private let path: String

  init(_ name: String) {
    path = Programs.packageRoot + "/Tests/System/SecurityTests/Golden/" + name
  }

  /// The content of the file.
  var stored: String { get throws { try String(contentsOfFile: path, encoding: .utf8) } }

  /// Compares, and names the lines that differ.
  func expect(_ text: String) throws {
    if ProcessInfo.processInfo.environment["KEELSON_REWRITE"] != nil {
      try text.write(toFile: path, atomically: true, encoding: .utf8)
      return
    }
    let stored = try stored
    if stored == text { return }
    let (old, new) = (stored.split(separator: "\n"), text.split(separator: "\n"))
    let lost = old.filter { !new.contains($0) }.map { "- " + $0 }
    let gained = new.filter { !old.contains($0) }.map { "+ " + $0 }
    Issue.record(
      "\(path) says otherwise (KEELSON_REWRITE=1 writes it anew):\n\((lost + gained).joined(separator: "\n"))"
    )
  }
}
