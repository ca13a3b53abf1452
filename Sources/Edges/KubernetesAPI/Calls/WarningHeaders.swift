/// The warnings of an answer within what clients take as header fields, in the way of kube-apiserver: each once, and all of
/// them shortened if they would be too long together.
enum WarningHeaders {
  /// Characters of all warnings, and of each where they are too many.
  private static let lengthMax = 4_096
  private static let shortLength = 256

  /// What is shown of some texts.
  static func texts(of warnings: [String]) -> [String] {
    let whole = texts(of: warnings, lengthMax + 1)
    if whole.length <= lengthMax { return whole.texts }
    return texts(of: warnings, shortLength).texts
  }

  /// The first texts, up to the one with which they are long enough.
  private static func texts(
    of warnings: [String], _ eachMax: Int
  ) -> (texts: [String], length: Int) {
    var seen: Set<String> = []
    var texts: [String] = []
    var length = 0
    for warning in warnings where !warning.isEmpty && seen.insert(warning).inserted {
      let scalars = warning.unicodeScalars.prefix(eachMax)
      texts.append(String(String.UnicodeScalarView(scalars)))
      length += scalars.count
      if length > lengthMax { break }
    }
    return (texts, length)
  }
}
