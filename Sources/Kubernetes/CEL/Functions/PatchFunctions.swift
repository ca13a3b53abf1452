internal import Primitives

/// The CEL functions for building JSON patches.
///
/// Source: "JSONPatch" in https://kubernetes.io/docs/reference/access-authn-authz/mutating-admission-policy.
enum PatchFunctions {
  /// The name of a function that only expressions compiled with `allowsPatchTypes` may call.
  static let escapeKey = "jsonpatch.escapeKey"

  static let all: [Function] = [
    Function("\(escapeKey)(string) -> string") { values, frame in
      let key = try values.string(0)
      try frame.traverse(key.utf8.count)
      var escaped: [UInt8] = []
      for byte in key.utf8 {
        switch byte {
        case UInt8(ascii: "~"): escaped += Array("~0".utf8)
        case UInt8(ascii: "/"): escaped += Array("~1".utf8)
        default: escaped.append(byte)
        }
      }
      return .string(ByteString(decoding: escaped))
    }
  ]
}
