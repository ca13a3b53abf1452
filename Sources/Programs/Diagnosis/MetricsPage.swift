package import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonPrimitives

/// Keelson's own metrics in the page `/metrics` of a member.
package struct MetricsPage: Sendable {
  private var values: [String: Double] = [:]

  package init(of client: StoreClient) async throws(KeelsonError) {
    self.init(try await client.page("/metrics"))
  }

  init(_ page: Bytes) {
    let prefix = "keelson_".utf8
    for line in page.split(separator: 0x0a) {
      guard line.starts(with: prefix), let space = line.lastIndex(of: 0x20) else { continue }
      let name = String(decoding: line[..<space].dropFirst(prefix.count), as: UTF8.self)
      values[name] = Double(String(decoding: line[(space + 1)...], as: UTF8.self))
    }
  }

  /// Returns a whole number by its name, without `keelson_`.
  package subscript(name: String) -> Int64? { values[name].flatMap { Int64(exactly: $0) } }

  /// The names of the member's problems.
  var problems: [String] {
    let series = values.filter { $0.key.hasPrefix("problem{") && $0.value == 1 }.keys
    return series.compactMap { $0.split(separator: "\"").dropFirst().first.map(String.init) }
      .sorted()
  }
}
