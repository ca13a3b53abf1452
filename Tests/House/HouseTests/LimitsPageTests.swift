import Foundation
import Testing

/// Compares docs/reference/limits.md with the constants that it documents.
@Suite("The limits page")
struct LimitsPageTests {
  private static func text(_ path: String) throws -> String {
    try String(contentsOf: ImportDirectionTests.root.appending(path: path), encoding: .utf8)
  }

  /// Returns the public constants by name.
  private static func constants() throws -> [String: Int64] {
    let sources = ImportDirectionTests.root.appending(path: "Sources").path
    let source = try FileManager.default.subpathsOfDirectory(atPath: sources)
      .filter { $0.wholeMatch(of: /.+\/\w+Limits\.swift/) != nil }
      .map { try text("Sources/" + $0) }.filter { $0.contains(/public \w+ \w+Limits/) }.joined()
    let declaration = /public static let (\w+)(?:: \w+)? = ([0-9_* ]+)\n/
    var constants: [String: Int64] = [:]
    for found in source.matches(of: declaration) {
      let factors = found.output.2.split(separator: "*").map { Int64($0.filter(\.isNumber)) ?? 0 }
      constants[String(found.output.1)] = factors.reduce(1, *)
    }
    return constants
  }

  /// A number with its unit, as the page has it.
  private static func value(_ text: Substring) -> Int64? {
    guard let found = text.wholeMatch(of: /([0-9,.]+)(?: (KiB|MiB|GiB|bytes|ms|s))?/),
      let number = Double(found.output.1.replacing(",", with: ""))
    else { return nil }
    let units = ["KiB": 1_024.0, "MiB": 1_048_576, "GiB": 1_073_741_824]
    let unit = found.output.2.flatMap { units[String($0)] } ?? 1
    return Int64(number * unit)
  }

  @Test("has the values of its constants")
  func values() throws {
    let constants = try Self.constants()
    #expect(constants.count > 50)
    var rest = constants
    let rows = try Self.text("docs/reference/limits.md").matches(
      of: /(?m)^\|[^|]+\| ([^|]+) \|[^|]*\| `(\w+)` \|$/)
    #expect(rows.count > 10)
    for row in rows {
      let name = String(row.output.2)
      let expected = rest.removeValue(forKey: name)
      #expect(expected != nil, "\(name) is no constant, or comes twice")
      #expect(Self.value(row.output.1) == expected, "\(name) is \(row.output.1)")
    }
  }
}
