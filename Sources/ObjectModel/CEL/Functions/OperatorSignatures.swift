internal import KeelsonPrimitives

/// The type signatures of the operators, which `Operators` implements.
enum OperatorSignatures {
  private static let ordered = [
    "bool", "int", "uint", "double", "string", "bytes", "timestamp", "duration",
  ]
  private static let numbers = ["int", "uint", "double"]

  static let all: [ByteString] = others + arithmetic + comparisons

  private static let others: [ByteString] = [
    "_==_(A, A) -> bool", "_!=_(A, A) -> bool", "@in(A, list(A)) -> bool",
    "@in(A, map(A, B)) -> bool", "!_(bool) -> bool",
  ]

  /// The order is that of cel-go, because the first overload that fits decides a type that is still open.
  private static let arithmetic: [ByteString] = [
    "-_(double) -> double", "-_(int) -> int",
    "_+_(bytes, bytes) -> bytes", "_+_(double, double) -> double",
    "_+_(duration, duration) -> duration", "_+_(duration, timestamp) -> timestamp",
    "_+_(timestamp, duration) -> timestamp", "_+_(int, int) -> int",
    "_+_(list(A), list(A)) -> list(A)", "_+_(string, string) -> string", "_+_(uint, uint) -> uint",
    "_-_(double, double) -> double", "_-_(duration, duration) -> duration", "_-_(int, int) -> int",
    "_-_(timestamp, duration) -> timestamp", "_-_(timestamp, timestamp) -> duration",
    "_-_(uint, uint) -> uint",
    "_*_(double, double) -> double", "_*_(int, int) -> int", "_*_(uint, uint) -> uint",
    "_/_(double, double) -> double", "_/_(int, int) -> int", "_/_(uint, uint) -> uint",
    "_%_(int, int) -> int", "_%_(uint, uint) -> uint",
  ]

  private static let comparisons: [ByteString] = ["_<_", "_<=_", "_>_", "_>=_"].flatMap {
    (name: ByteString) -> [ByteString] in
    var signatures = ordered.map { "\(name)(\($0), \($0)) -> bool" }
    for left in numbers {
      for right in numbers where right != left {
        signatures.append("\(name)(\(left), \(right)) -> bool")
      }
    }
    return signatures
  }
}
