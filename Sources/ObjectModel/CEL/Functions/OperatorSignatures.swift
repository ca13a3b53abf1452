internal import KeelsonPrimitives

/// The type signatures of the operators, which `Operators` implements.
enum OperatorSignatures {
  private static let ordered = [
    "bool", "int", "uint", "double", "string", "bytes", "timestamp", "duration",
  ]
  private static let numbers = ["int", "uint", "double"]

  static let all: [ByteString] = others + arithmetic + comparisons

  private static let others: [ByteString] =
    [
      "_==_(A, A) -> bool", "_!=_(A, A) -> bool", "@in(A, list(A)) -> bool",
      "@in(A, map(A, B)) -> bool", "!_(bool) -> bool", "-_(int) -> int", "-_(double) -> double",
      "_+_(string, string) -> string", "_+_(bytes, bytes) -> bytes",
      "_+_(list(A), list(A)) -> list(A)", "_+_(duration, duration) -> duration",
      "_+_(timestamp, duration) -> timestamp", "_+_(duration, timestamp) -> timestamp",
      "_-_(duration, duration) -> duration", "_-_(timestamp, duration) -> timestamp",
      "_-_(timestamp, timestamp) -> duration", "_%_(int, int) -> int", "_%_(uint, uint) -> uint",
    ]

  private static let arithmetic: [ByteString] = ["_+_", "_-_", "_*_", "_/_"].flatMap {
    (name: ByteString) -> [ByteString] in
    numbers.map { "\(name)(\($0), \($0)) -> \($0)" }
  }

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
