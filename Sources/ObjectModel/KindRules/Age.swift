package import KeelsonPrimitives

/// Formats durations as kubectl prints ages.
package enum Age {
  /// Formats seconds as `45s`, `3m10s`, `26h`, `2d4h` or `400d`. Longer durations get less precision.
  package static func text(_ seconds: Int64) -> ByteString {
    if seconds < -1 { return "<invalid>" }
    if seconds < 0 { return "0s" }
    let minutes = seconds / 60
    let hours = minutes / 60
    let days = hours / 24
    func two(_ large: Int64, _ largeUnit: ByteString, _ small: Int64, _ smallUnit: ByteString)
      -> ByteString
    {
      small == 0 ? "\(large)\(largeUnit)" : "\(large)\(largeUnit)\(small)\(smallUnit)"
    }
    if seconds < 120 { return "\(seconds)s" }
    if minutes < 10 { return two(minutes, "m", seconds % 60, "s") }
    if hours < 3 { return "\(minutes)m" }
    if hours < 8 { return two(hours, "h", minutes % 60, "m") }
    if hours < 48 { return "\(hours)h" }
    if days < 8 { return two(days, "d", hours % 24, "h") }
    if days < 730 { return "\(days)d" }
    if days < 8 * 365 { return two(days / 365, "y", days % 365, "d") }
    return "\(days / 365)y"
  }
}
