public import KeelsonPrimitives

extension ByteString {
  /// Decodes UTF-8 as Go does: each invalid byte becomes one U+FFFD.
  public init(repairing bytes: Bytes) {
    self = ""
    var parser = Unicode.UTF8.ForwardParser()
    var rest = bytes.makeIterator()
    while true {
      switch parser.parseScalar(from: &rest) {
      case .valid(let scalar): append(Unicode.UTF8.decode(scalar))
      case .error(let count):
        for _ in 0..<count { append("\u{fffd}") }
      case .emptyInput: return
      }
    }
  }
}
