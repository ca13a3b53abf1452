/// Formats byte counts in decimal units.
package enum ByteCount {
  private static let units = ["B", "kB", "MB", "GB", "TB", "PB", "EB"]

  /// Formats a size with at most three digits: `512 B`, `2.1 GB`, `20 kB`.
  package static func text(_ bytes: Int64) -> String {
    guard bytes >= 10 else { return "\(bytes) B" }
    var unit = 0
    var scale: Double = 1
    while Double(bytes) / scale >= 1000, unit < units.count - 1 {
      scale *= 1000
      unit += 1
    }
    let tenths = (Double(bytes) / scale * 10 + 0.5).rounded(.down)
    if tenths >= 100 || unit == 0 {
      return "\(Int64((Double(bytes) / scale).rounded(.toNearestOrEven))) \(units[unit])"
    }
    return "\(Int64(tenths) / 10).\(Int64(tenths) % 10) \(units[unit])"
  }
}
