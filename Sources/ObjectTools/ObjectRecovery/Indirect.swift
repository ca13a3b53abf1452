/// Keeps a large optional value on the heap, where the copies of its holder share it.
@propertyWrapper
enum Indirect<Wrapped: Sendable>: Sendable {
  case absent
  indirect case present(Wrapped)

  init(wrappedValue: Wrapped?) { self = wrappedValue.map(Self.present) ?? .absent }

  var wrappedValue: Wrapped? {
    get { if case .present(let value) = self { value } else { nil } }
    set { self = Self(wrappedValue: newValue) }
  }

  var projectedValue: Self { self }
}
