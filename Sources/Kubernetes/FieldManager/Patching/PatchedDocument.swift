internal import APIMachinery
internal import Documents

/// A document while a JSON patch changes it.
///
/// Each step changes it in place. After a step that throws it is of no use.
struct PatchedDocument {
  private(set) var root: Value
  /// Bytes that further copies may add.
  private var copiedBytesLeft = Self.copiedBytesMax
  /// Values that further steps may shift or look through.
  private var workLeft = Self.workMax

  /// Bytes that all copies of a patch may add: copies of copies double.
  static let copiedBytesMax = 3 * 1024 * 1024
  /// Values that a patch may shift in lists and maps, or move: each step at the front of a long list shifts all of it.
  static let workMax = 100_000_000
  /// Maps and lists inside one another: what was moved into itself often enough could not be read again.
  static let depthMax = DocumentLimits().depth

  init(_ root: Value) { self.root = root }

  /// Puts a value into a map, or into a list in front of an index.
  mutating func add(_ value: Value, at pointer: JSONPointer) throws(APIError) {
    try add(value, Extent(value), at: pointer)
  }

  private mutating func add(
    _ value: Value, _ extent: Extent, at pointer: JSONPointer
  ) throws(APIError) {
    guard pointer.steps.count + extent.depth <= Self.depthMax else {
      throw .tooLarge("the patch puts more than \(Self.depthMax) maps and lists into one another")
    }
    try spend(extent.values)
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
    try spend(shifted)
  }

  /// Takes a value away, and gives it.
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
    try spend(shifted)
    return value
  }

  /// Puts a value in the place of another. A member need not be there before.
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

  /// Throws if there is another value.
  func test(_ value: Value, at pointer: JSONPointer) throws(APIError) {
    let existing = pointer.steps.isEmpty ? root : try existing(at: pointer) ?? .null
    guard existing.isIdentical(to: value) else { throw .patchFailed }
  }

  /// Moves or copies a value.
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

  /// What lies at a place; nil if a map there has no such member.
  private func existing(at pointer: JSONPointer) throws(APIError) -> Value? {
    guard let name = pointer.steps.last else { throw .patchFailed }
    var container = root
    for step in pointer.steps.dropLast() {
      guard let next = try Self.member(step, of: container) else { throw .patchFailed }
      container = next
    }
    return try Self.member(name, of: container)
  }

  private static func member(_ name: String, of container: Value) throws(APIError) -> Value? {
    switch container {
    case .object(let object): return object[name]
    case .array(let elements): return elements[try index(name, in: elements.count)]
    default: throw .patchFailed
    }
  }

  /// A place in a list; negative ones count from its end.
  private static func index(_ name: String, in count: Int) throws(APIError) -> Int {
    guard let number = Int(name), (-count..<count).contains(number) else { throw .patchFailed }
    return number < 0 ? number + count : number
  }

  private mutating func spend(_ work: Int) throws(APIError) {
    workLeft -= work
    guard workLeft >= 0 else {
      throw .tooLarge("the patch shifts or moves more than \(Self.workMax) values")
    }
  }

  /// Gives the map or list that holds the last of the steps to the closure that may change it.
  ///
  /// Every container on the way is taken out of the one around it, so that it is changed in place and not copied.
  private static func change<Result>(
    _ value: inout Value, _ steps: ArraySlice<String>,
    inMap: (inout Value.Object, String) throws(APIError) -> Result,
    inList: (inout [Value], String) throws(APIError) -> Result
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
  /// The members of a map, in whose place null is left: whoever has them alone changes them without a copy.
  fileprivate mutating func takenObject() -> Value.Object {
    let object = object ?? Value.Object()
    self = .null
    return object
  }

  /// The elements of a list, likewise.
  fileprivate mutating func takenElements() -> [Value] {
    let elements = elements ?? []
    self = .null
    return elements
  }
}

/// How large a value is. Cost: O(values) to find out.
private struct Extent {
  /// Scalars, maps and lists.
  var values = 1
  /// Maps and lists inside one another.
  var depth = 0
  /// About as many bytes as it has as JSON.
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
