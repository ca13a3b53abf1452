extension [String] {
  /// Rejects a command line that has another number of positional arguments.
  func require(count: Int, or message: String) throws(Failure) {
    guard self.count == count else { throw .usage(message) }
  }

  /// Returns the path that is given either as the only argument, or as the value of a flag.
  func path(or value: String?, of flag: String) throws(Failure) -> String? {
    guard count + (value == nil ? 0 : 1) <= 1 else {
      throw .usage("the command takes one path, as an argument or with \(flag)")
    }
    return first ?? value
  }
}
