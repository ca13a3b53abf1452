internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A document that JSON Patch operations modify in place. It is unusable after an operation throws.
struct PatchedDocument {
  private(set) var root: Value
  private var copiedBytesLeft = Self.copiedBytesMax

  /// The maximum number of bytes that all `copy` operations may add. Copies of copies grow exponentially.
  static let copiedBytesMax = 3 * 1024 * 1024
  /// The maximum nesting depth. Repeated moves could otherwise build a document that is too deep to parse again.
  static let depthMax = DocumentLimits().depth

  init(_ root: Value) { self.root = root }

  /// Sets a member of a map, or inserts into a list before an index.
  mutating func add(_ value: Value, at pointer: JSONPointer) throws(APIError) {
    try add(value, Extent(value), at: pointer)
  }

  private mutating func add(
    _ value: Value, _ extent: Extent, at pointer: JSONPointer
  ) throws(APIError) {
    guard pointer.steps.count + extent.depth <= Self.depthMax else {
      throw .tooLarge("the patch puts more than \(Self.depthMax) maps and lists into one another")
    }
    try WorkBudget.require(steps: extent.values)
    let shifted = try Self.change(
      &root, pointer.steps[...],
      inMap: { map, name throws(APIError) in
        map[name] = value
        return map.count
      },
      inList: { list, name throws(APIError) in
        let position = name == "-" ? list.count : try Self.index(name, in: list.count + 1)
        list.insert(value, at: position)
        return list.count - position
      })
    try WorkBudget.require(steps: shifted)
  }

  mutating func remove(at pointer: JSONPointer) throws(APIError) -> Value {
    let (value, shifted) = try Self.change(
      &root, pointer.steps[...],
      inMap: { map, name throws(APIError) in
        guard let value = map[name] else { throw .patchFailed }
        map[name] = nil
        return (value, map.count)
      },
      inList: { list, name throws(APIError) in
        let position = try Self.index(name, in: list.count)
        return (list.remove(at: position), list.count - position)
      })
    try WorkBudget.require(steps: shifted)
    return value
  }

  /// Replaces a value. An absent member of a map is added.
  mutating func replace(by value: Value, at pointer: JSONPointer) throws(APIError) {
    if pointer.steps.isEmpty {
      root = value
      return
    }
    if try existing(at: pointer) == nil {
      try add(value, at: pointer)
      return
    }
    guard pointer.steps.count + Extent(value).depth <= Self.depthMax else { throw .patchFailed }
    try Self.change(
      &root, pointer.steps[...], inMap: { map, name in map[name] = value },
      inList: { list, name throws(APIError) in
        list[try Self.index(name, in: list.count)] = value
      })
  }

  func test(_ value: Value, at pointer: JSONPointer) throws(APIError) {
    let existing = pointer.steps.isEmpty ? root : try existing(at: pointer) ?? .null
    guard existing == value else { throw .patchFailed }
  }

  mutating func transfer(
    from source: JSONPointer, to target: JSONPointer, keepsSource: Bool
  ) throws(APIError) {
    let value = keepsSource ? try existing(at: source) ?? .null : try remove(at: source)
    let extent = Extent(value)
    if keepsSource {
      copiedBytesLeft -= extent.bytes
      guard copiedBytesLeft >= 0 else {
        throw .tooLarge("the patch copies more than \(Self.copiedBytesMax) bytes")
      }
    }
    try add(value, extent, at: target)
  }

  /// Returns the value at a pointer; nil if the last step names an absent member of a map.
  private func existing(at pointer: JSONPointer) throws(APIError) -> Value? {
    guard let name = pointer.steps.last else { throw .patchFailed }
    var container = root
    for step in pointer.steps.dropLast() {
      guard let next = try Self.member(step, of: container) else { throw .patchFailed }
      container = next
    }
    return try Self.member(name, of: container)
  }

  private static func member(_ name: ByteString, of container: Value) throws(APIError) -> Value? {
    switch container {
    case .object(let object): return object[name]
    case .array(let elements): return elements[try index(name, in: elements.count)]
    default: throw .patchFailed
    }
  }

  /// Parses a list index. A negative index counts from the end.
  private static func index(_ name: ByteString, in count: Int) throws(APIError) -> Int {
    guard let number = Int(name), (-count..<count).contains(number) else { throw .patchFailed }
    return number < 0 ? number + count : number
  }

  /// Calls `inMap` or `inList` with the container of the last step.
  ///
  /// Each container on the path is moved out of its parent first, so that it is mutated in place and not copied.
  private static func change<Result>(
    _ value: inout Value, _ steps: ArraySlice<ByteString>,
    inMap: (inout Value.Object, ByteString) throws(APIError) -> Result,
    inList: (inout [Value], ByteString) throws(APIError) -> Result
  ) throws(APIError) -> Result {
    guard let step = steps.first else { throw .patchFailed }
    let result: Result
    if value.object != nil {
      var map = value.takenObject()
      if steps.count == 1 {
        result = try inMap(&map, step)
      } else {
        if map[step] == nil { throw .patchFailed }
        var inner = map[step] ?? .null
        map[step] = .null
        result = try change(&inner, steps.dropFirst(), inMap: inMap, inList: inList)
        map[step] = inner
      }
      value = .object(map)
    } else if value.elements != nil {
      var list = value.takenElements()
      if steps.count == 1 {
        result = try inList(&list, step)
      } else {
        let position = try index(step, in: list.count)
        var inner = list[position]
        list[position] = .null
        result = try change(&inner, steps.dropFirst(), inMap: inMap, inList: inList)
        list[position] = inner
      }
      value = .array(list)
    } else {
      throw .patchFailed
    }
    return result
  }
}

extension Value {
  /// Moves the map out and leaves null, so that the caller can mutate it without a copy.
  fileprivate mutating func takenObject() -> Value.Object {
    let object = object ?? Value.Object()
    self = .null
    return object
  }

  /// Moves the list out and leaves null, so that the caller can mutate it without a copy.
  fileprivate mutating func takenElements() -> [Value] {
    let elements = elements ?? []
    self = .null
    return elements
  }
}

/// The size of a value. Cost: O(values) to compute.
private struct Extent {
  /// The number of scalars, maps and lists.
  var values = 1
  var depth = 0
  /// The approximate size as JSON.
  var bytes = 0

  init(_ value: Value) {
    switch value {
    case .string(let text): bytes = text.utf8.count + 2
    case .array(let elements): for element in elements { include(Extent(element)) }
    case .object(let object):
      for member in object.members {
        include(Extent(member.value))
        bytes += member.name.utf8.count + 3
      }
    default: bytes = 4
    }
    if value.elements != nil || value.object != nil {
      depth += 1
      bytes += 2
    }
  }

  private mutating func include(_ inner: Extent) {
    values += inner.values
    depth = max(depth, inner.depth)
    bytes += inner.bytes + 1
  }
}
