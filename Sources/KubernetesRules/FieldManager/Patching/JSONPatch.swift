public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

/// A JSON Patch (RFC 6902).
///
/// It has kube-apiserver's extensions of the RFC: `replace` may name an absent member, `test` treats an absent member
/// as null, and negative indices count from the end of a list.
public struct JSONPatch: Sendable {
  private struct Operation: Sendable {
    var operation: ByteString
    var path: ByteString?
    var from: ByteString?
    var value: Value
  }

  static let stepsMax = 10_000

  private static let members = ["from", "op", "path", "value"]

  private var steps: [Operation] = []
  /// The error messages for unknown fields in the operations.
  private(set) var unknownMembers: [ByteString] = []

  public init() {}

  public init(_ body: Value) throws(APIError) {
    if body == .null { return }
    guard let elements = body.elements else {
      throw Self.unreadable(body, "value of type []handlers.jsonPatchOp")
    }
    guard elements.count <= Self.stepsMax else {
      throw .tooLarge(
        "The allowed maximum operations in a JSON patch is \(Self.stepsMax), got \(elements.count)")
    }
    for (index, element) in elements.enumerated() {
      guard element == .null || element.object != nil else {
        throw Self.unreadable(element, "value of type handlers.jsonPatchOp")
      }
      func text(_ name: ByteString) throws(APIError) -> ByteString? {
        guard let value = element[name], value != .null else { return nil }
        guard let text = value.string else {
          throw Self.unreadable(value, "struct field jsonPatchOp.\(name) of type string")
        }
        return text
      }
      for member in element.object?.members ?? [] where !Self.members.contains(member.name) {
        unknownMembers.append("unknown field \"[\(index)].\(member.name)\"")
      }
      steps.append(
        Operation(
          operation: try text("op") ?? "", path: try text("path"), from: try text("from"),
          value: element["value"] ?? .null))
    }
  }

  private static func unreadable(_ value: Value, _ target: ByteString) -> APIError {
    .badRequest(
      "error decoding patch: json: cannot unmarshal \(GoText.jsonKind(of: value)) into Go \(target)"
    )
  }

  /// The containers along the paths of all operations, as a tree of nested maps.
  var changedMaps: Value {
    var maps = Value.emptyObject
    for path in steps.flatMap({ [$0.path, $0.from] }).compactMap(\.self) {
      // Skip invalid pointers, because an operation that ignores `from` may have any value there.
      guard let pointer = try? JSONPointer(path), pointer.steps.count <= PatchedDocument.depthMax
      else { continue }
      maps = maps.including(pointer.steps.dropLast())
    }
    return maps
  }

  public var isEmpty: Bool { steps.isEmpty }

  func applied(to object: Value) throws(APIError) -> Value {
    var document = PatchedDocument(object)
    try WorkBudget.run { () throws(APIError) in
      for step in steps { try Self.take(step, in: &document) }
    }
    guard document.root.object != nil else { throw .patchFailed }
    return document.root
  }

  private static func take(
    _ step: Operation, in document: inout PatchedDocument
  ) throws(APIError) {
    guard let path = step.path else { throw .patchFailed }
    switch step.operation {
    case "add": try document.add(step.value, at: JSONPointer(path))
    case "remove": _ = try document.remove(at: JSONPointer(path))
    case "replace": try document.replace(by: step.value, at: JSONPointer(path))
    case "test": try document.test(step.value, at: JSONPointer(path))
    case "move", "copy":
      guard let from = step.from else { throw .patchFailed }
      try document.transfer(
        from: JSONPointer(from), to: JSONPointer(path), keepsSource: step.operation == "copy")
    default: throw .patchFailed
    }
  }

  public struct OperationError: Error {
    public let isTest: Bool
    /// A message that names the operation and its path.
    public let message: ByteString
  }

  /// Applies a patch from an admission webhook or policy. Unlike a client's patch, a failure names the operation.
  public func applied(checking object: Value) throws(OperationError) -> Value {
    var document = PatchedDocument(object)
    for step in steps {
      do throws(APIError) { try Self.take(step, in: &document) } catch {
        let path = step.path ?? ""
        let isTest = step.operation == "test"
        throw OperationError(
          isTest: isTest,
          message: isTest
            ? "testing value \(path) failed: test failed"
            : "\(step.operation) operation does not apply: doc is missing path: \"\(path)\"")
      }
    }
    return document.root
  }
}

extension Value {
  /// Adds a path to a tree of nested maps.
  fileprivate func including(_ names: ArraySlice<ByteString>) -> Value {
    guard let name = names.first, WorkBudget.spend(steps: 20 + (object?.count ?? 0)) else {
      return self
    }
    return with(name, (self[name] ?? .emptyObject).including(names.dropFirst()))
  }
}

/// A JSON Pointer (RFC 6901).
struct JSONPointer {
  /// The reference tokens; empty for the whole document.
  let steps: [ByteString]

  init(_ text: ByteString) throws(APIError) {
    if text.isEmpty {
      steps = []
      return
    }
    let parts = text.utf8.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    // Text before the first slash is ignored.
    guard parts.count > 1 else { throw .patchFailed }
    steps = parts.dropFirst().map(Self.unescaped)
  }

  /// `~1` stands for a slash and `~0` for a tilde.
  private static func unescaped(_ part: Substring.UTF8View) -> ByteString {
    guard part.contains(UInt8(ascii: "~")) else { return ByteString(ByteSubstring(part)) }
    var bytes: [UInt8] = []
    var isEscaped = false
    for byte in part {
      if isEscaped {
        switch byte {
        case UInt8(ascii: "0"): bytes.append(UInt8(ascii: "~"))
        case UInt8(ascii: "1"): bytes.append(UInt8(ascii: "/"))
        default: bytes += [UInt8(ascii: "~"), byte]
        }
        isEscaped = false
      } else if byte == UInt8(ascii: "~") {
        isEscaped = true
      } else {
        bytes.append(byte)
      }
    }
    if isEscaped { bytes.append(UInt8(ascii: "~")) }
    return ByteString(decoding: bytes)
  }
}

extension APIError {
  /// The error for a failed operation. kube-apiserver reveals neither the operation nor the reason.
  static var patchFailed: APIError {
    APIError(
      422, "Invalid", "the server rejected our request due to an error in our request", .init())
  }
}
