public import KeelsonPrimitives

/// A version such as `1.2.3-alpha.1+build`.
///
/// Source: https://semver.org/spec/v2.0.0.html.
public struct SemanticVersion: Hashable, Sendable {
  /// Major, minor and patch.
  let numbers: [UInt64]
  private let prerelease: [ByteString]

  /// The number of components that a comparison may visit.
  var partCount: Int { 3 + prerelease.count }

  /// Parses a version. With `isNormalizing`, it also accepts forms such as `v1.2` and `01.2.3`.
  public init?(_ text: ByteString, isNormalizing: Bool = false) {
    var rest = ByteSubstring(text)
    if isNormalizing, rest.hasPrefix("v") { rest = rest.dropFirst() }
    let core = rest.prefix { $0 != "-" && $0 != "+" }
    rest = rest.dropFirst(core.count)
    var parts = core.split(separator: ".", omittingEmptySubsequences: false)
    if isNormalizing {
      guard parts.count == 3 || rest.isEmpty else { return nil }
      while parts.count < 3 { parts.append("0") }
      parts = parts.map { part in
        part.utf8.allSatisfy { $0 == 0x30 } && !part.isEmpty ? "0" : part.drop { $0 == "0" }
      }
    }
    let numbers = parts.compactMap(Self.number)
    guard parts.count == 3, numbers.count == 3 else { return nil }
    self.numbers = numbers
    var build: ByteSubstring?
    if let position = rest.firstIndex(of: "+") {
      build = rest[rest.index(after: position)...]
      rest = rest[..<position]
    }
    let identifiers =
      rest.isEmpty ? [] : rest.dropFirst().split(separator: ".", omittingEmptySubsequences: false)
    let builds = build?.split(separator: ".", omittingEmptySubsequences: false) ?? []
    guard (identifiers + builds).allSatisfy(Self.isIdentifier),
      identifiers.allSatisfy({ !$0.utf8.allSatisfy(isDigit) || Self.number($0) != nil })
    else { return nil }
    prerelease = identifiers.map(ByteString.init)
  }

  private static func number(_ text: ByteSubstring) -> UInt64? {
    guard text.utf8.allSatisfy(isDigit), text.utf8.count == 1 || !text.hasPrefix("0") else {
      return nil
    }
    return UInt64(text)
  }

  private static func isIdentifier(_ text: ByteSubstring) -> Bool {
    !text.isEmpty && text.utf8.allSatisfy { isLetterOrDigit($0) || $0 == UInt8(ascii: "-") }
  }

  /// Compares by precedence, ignoring build metadata. Returns a negative number, zero or a positive number.
  func compare(to other: SemanticVersion) -> Int {
    for (left, right) in zip(numbers, other.numbers) where left != right {
      return left < right ? -1 : 1
    }
    if prerelease.isEmpty || other.prerelease.isEmpty {
      return (prerelease.isEmpty ? 1 : 0) - (other.prerelease.isEmpty ? 1 : 0)
    }
    for (left, right) in zip(prerelease, other.prerelease) where left != right {
      switch (UInt64(left), UInt64(right)) {
      case (let left?, let right?): return left < right ? -1 : 1
      // Numeric identifiers sort before alphanumeric ones.
      case (_?, nil): return -1
      case (nil, _?): return 1
      default: return left < right ? -1 : 1
      }
    }
    return (prerelease.count - other.prerelease.count).signum()
  }
}
