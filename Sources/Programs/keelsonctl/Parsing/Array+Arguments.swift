extension [String] {
  /// Rejects a command line that has another number of positional arguments.
  func require(count: Int, or message: String) throws(Failure) {
    guard self.count == count else { throw .badArguments(message) }
  }
}
