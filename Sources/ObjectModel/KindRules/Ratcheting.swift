public import KeelsonAPIMachinery
internal import KeelsonPrimitives

extension [FieldError] {
  /// Drops the errors of an update that the stored object has too, so that an object which was stored under laxer rules
  /// accepts updates that leave the offending fields alone. A list element may move.
  /// - Parameter stored: validates the stored object. It runs only if there are errors.
  public func ratcheted(by stored: () -> [FieldError]) -> [FieldError] {
    if isEmpty { return self }
    func key(_ error: FieldError) -> [ByteString] {
      FieldError.steps(of: error.field).filter { Int($0) == nil } + [error.message]
    }
    var known = Dictionary(stored().map { (key($0), 1) }, uniquingKeysWith: +)
    return filter { error in
      guard let count = known[key(error)], count > 0 else { return true }
      known[key(error)] = count - 1
      return false
    }
  }
}
