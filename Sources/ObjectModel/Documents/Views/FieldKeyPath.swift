package import KeelsonPrimitives
internal import Synchronization

// A key path of a view, such as `\Pod.spec.containers[0].name`, names a field in errors and rules.
// Its steps are found by reading it from a tracer: a value whose accessors record their names.

extension ObjectView {
  /// A field of this type, at any depth.
  package typealias Field = any PartialKeyPath<Self> & Sendable

  /// The untyped value of a field; nil if it is absent. A path through a list cannot be set.
  @inlinable
  package subscript(field: PartialKeyPath<Self>) -> Value? {
    get { field.read(from: raw) }
    set { field.write(newValue, to: &raw) }
  }

  /// Returns a view of the same object as a type that has the same fields.
  @inlinable
  package func `as`<Other: ObjectView>(_: Other.Type) -> Other { Other(raw: raw) }
}

extension AnyKeyPath {
  /// The path as errors show it: `spec.containers[0].name`.
  package var fieldPath: ByteString { ResolvedField.of(self).text }

  /// The names of the members on the path.
  package var fieldNames: [ByteString] { ResolvedField.of(self).names }

  @usableFromInline
  package func read(from root: Value) -> Value? {
    let field = ResolvedField.of(self)
    if let key = field.onlyKey { return root.member(key, field.text) }
    return field.steps.reduce(Optional(root)) { value, step in
      switch step {
      case .field(let name), .key(let name): value?[name]
      case .element(let index): value?.elements?.dropFirst(index).first
      }
    }
  }

  @usableFromInline
  package func write(_ value: Value?, to root: inout Value) {
    let field = ResolvedField.of(self)
    invariant(field.names.count == field.steps.count, "\(field.text) leads through a list")
    if root.isNull, value != nil { root = .emptyObject }
    root = root.with(path: field.names[...], value)
  }
}

extension DefaultStringInterpolation {
  package mutating func appendInterpolation(_ field: AnyKeyPath) {
    appendInterpolation(field.fieldPath)
  }
}

extension Value {
  /// No document contains NaN.
  fileprivate static var tracer: Value { .number(.nan) }

  @inlinable var isTracer: Bool {
    if case .number(let number) = self { number.isNaN } else { false }
  }

  /// Returns what a step from this value, which is not a container, leads to.
  func traced(_ step: FieldPath.Step) -> Value { isTracer ? Self.trace(step) : .null }

  @usableFromInline
  static func trace(_ step: FieldPath.Step) -> Value {
    Trace.current.get()?.path.withLock { $0.push(step) }
    return tracer
  }
}

private final class Trace: Sendable {
  static let current = TaskLocal<Trace?>(wrappedValue: nil)

  let path = Mutex(FieldPath())
}

/// The steps of a key path. `@unchecked Sendable`: the key path is only compared by identity.
private final class ResolvedField: @unchecked Sendable {
  private let keyPath: AnyKeyPath
  let steps: [FieldPath.Step]
  let names: [ByteString]
  let text: ByteString
  /// The key of the name, if the path has one step.
  let onlyKey: StringKey?

  private init(_ keyPath: AnyKeyPath) {
    guard let root = type(of: keyPath).rootType as? any ObjectView.Type else {
      fatalError("\(type(of: keyPath)) does not start at a view")
    }
    let trace = Trace()
    Trace.current.withValue(trace) { _ = (root.init(raw: .tracer) as Any)[keyPath: keyPath] }
    let path = trace.path.withLock { $0 }

    self.keyPath = keyPath
    (steps, text) = (path.steps, path.text)
    names = steps.compactMap {
      switch $0 {
      case .field(let name), .key(let name): name
      case .element: nil
      }
    }
    onlyKey = steps.count == 1 ? StringKey(text) : nil
  }

  /// Swift creates a literal without subscripts once, so its address identifies it in the cache.
  static func of(_ keyPath: AnyKeyPath) -> ResolvedField {
    let hash = UInt(bitPattern: ObjectIdentifier(keyPath)) &* 0x9e37_79b9_7f4a_7c15
    let first = Int(hash >> (UInt.bitWidth - slotBits))
    for slot in first..<first + probesMax {
      let address = unsafe cache[slot].load(ordering: .acquiring)
      guard let entry = unsafe UnsafeRawPointer(bitPattern: address) else {
        return insert(ResolvedField(keyPath), at: slot)
      }
      let known = unsafe Unmanaged<ResolvedField>.fromOpaque(entry).takeUnretainedValue()
      if known.keyPath === keyPath { return known }
    }
    return ResolvedField(keyPath)
  }

  private static func insert(_ new: ResolvedField, at slot: Int) -> ResolvedField {
    if new.text.contains("[") { return new }
    let entry = unsafe Unmanaged.passRetained(new)
    let result = unsafe cache[slot].compareExchange(
      expected: 0, desired: UInt(bitPattern: entry.toOpaque()), ordering: .releasing)
    if !result.exchanged { unsafe entry.release() }
    return new
  }

  private static var slotBits: Int { 13 }
  private static var probesMax: Int { 16 }

  /// A hash table without locks, with several slots for each key path in the program. It holds
  /// addresses, because loading an `AtomicLazyReference` takes 600 instructions.
  private nonisolated(unsafe) static let cache = {
    let count = 1 << slotBits + probesMax
    let slots = UnsafeMutablePointer<Atomic<UInt>>.allocate(capacity: count)
    for slot in 0..<count { unsafe (slots + slot).initialize(to: Atomic(0)) }
    return unsafe slots
  }()
}
