internal import KeelsonPrimitives

/// The CEL functions for building JSON patches.
///
/// Source: "JSONPatch" in https://kubernetes.io/docs/reference/access-authn-authz/mutating-admission-policy.
enum PatchFunctions {
  /// The name of a function that only expressions compiled with `allowsPatchTypes` may call.
  static let escapeKey = "jsonpatch.escapeKey"

  static let all: [Function] = [
    Function("\(escapeKey)(string) -> string") { values, frame in
      let key = try values.string(0, &frame)
      return .string(key.map { $0 == "~" ? "~0" : $0 == "/" ? "~1" : ByteString($0) }.joined())
    }
  ]
}
