public import KeelsonPrimitives

extension Value {
  /// Returns the object with one member set, or removed if `value` is nil.
  public func with(_ name: ByteString, _ value: Value?) -> Value {
    guard case .object(var object) = self else { return self }
    object[name] = value
    return .object(object)
  }

  /// Returns the object with the member at a path set, or removed if `value` is nil. Missing parent objects are
  /// created.
  public func with(path: ArraySlice<ByteString>, _ value: Value?) -> Value {
    guard let name = path.first else { return self }
    if path.count == 1 { return with(name, value) }
    let inner = self[name]?.object
    if inner == nil, value == nil { return self }
    return with(
      name, Value.object(inner ?? Value.Object()).with(path: path.dropFirst(), value))
  }

  public func value(at path: [ByteString]) -> Value? { path.reduce(Optional(self)) { $0?[$1] } }

  @inlinable
  public func withMetadata(_ change: (inout Value.Object) -> Void) -> Value {
    guard case .object(var object) = self else { return self }
    var metadata = object["metadata"]?.object ?? Value.Object()
    change(&metadata)
    object["metadata"] = .object(metadata)
    return .object(object)
  }

  /// Returns the object with the fields at these paths as they are in `old`.
  public func resetting(_ paths: [[ByteString]], to old: Value) -> Value {
    paths.reduce(self) { object, path in
      let value = old.value(at: path)
      return object.value(at: path) == value ? object : object.with(path: path[...], value)
    }
  }
}
