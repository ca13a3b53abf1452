internal import KeelsonPrimitives

enum Confirmation {
  /// Prints a question to standard error, and throws unless the next line of standard input is `y` or `yes`.
  static func ask(_ question: String, skippedBy flag: String = "--yes") throws(Failure) {
    Output.writeError(question + " [y/N] ")
    var lines = Input.Lines()
    guard let line = try lines.next() else {
      Output.writeError("\n")
      throw Failure(
        .error, "nothing was changed, because standard input has ended; \(flag) skips the question")
    }
    let word = String(decoding: line.filter { $0 > 0x20 }, as: UTF8.self).lowercased()
    guard word == "y" || word == "yes" else { throw Failure(.error, "nothing was changed") }
  }
}
