internal import KeelsonPrimitives

/// Fits warnings into response headers as kube-apiserver does: without duplicates, and truncated if their total is too
/// long.
enum WarningHeaders {
  /// The maximum total length of all warnings, and the length to which each is truncated beyond it, in Unicode scalars.
  private static let lengthMax = 4_096
  private static let shortLength = 256

  static func texts(of warnings: [ByteString]) -> [ByteString] {
    let whole = texts(of: warnings, lengthMax + 1)
    if whole.length <= lengthMax { return whole.texts }
    return texts(of: warnings, shortLength).texts
  }

  /// Truncates each warning to `eachMax`, and stops after the one that exceeds the total limit.
  private static func texts(
    of warnings: [ByteString], _ eachMax: Int
  ) -> (texts: [ByteString], length: Int) {
    var seen: Set<ByteString> = []
    var texts: [ByteString] = []
    var length = 0
    for warning in warnings where !warning.isEmpty && seen.insert(warning).inserted {
      let scalars = warning.prefix(eachMax)
      texts.append(ByteString(ByteString(scalars)))
      length += scalars.count
      if length > lengthMax { break }
    }
    return (texts, length)
  }
}
