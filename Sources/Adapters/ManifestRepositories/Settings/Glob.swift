internal import Glibc
internal import KeelsonPrimitives

/// A pattern of Argo CD: a shell pattern with lists of alternatives, as in `*.{yaml,yml}`.
struct Glob {
  private var alternatives: [String] = []

  /// Returns nil if its braces do not match, or stand for too many alternatives.
  init?(_ pattern: ByteString) {
    var pending = [String(pattern)]
    while let text = pending.popLast() {
      guard let close = text.firstIndex(of: "}") else {
        if text.contains("{") { return nil }
        alternatives.append(text)
        continue
      }
      guard let open = text[..<close].lastIndex(of: "{") else { return nil }
      let choices = text[open..<close].dropFirst()
        .split(separator: ",", omittingEmptySubsequences: false)
      pending += choices.map { "\(text[..<open])\($0)\(text[close...].dropFirst())" }
      guard pending.count + alternatives.count <= RepositoryLimits.patternAlternatives else {
        return nil
      }
    }
  }

  /// - Parameter keepsSlashes: whether only `**` matches a slash.
  func matches(_ text: ByteString, keepsSlashes: Bool = false) -> Bool {
    alternatives.contains { pattern in
      let flags = keepsSlashes && !pattern.contains("**") ? FNM_PATHNAME : 0
      return unsafe fnmatch(pattern, String(text), flags) == 0
    }
  }
}
