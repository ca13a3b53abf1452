internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Reads the settings of an object of Flux or Argo CD, and knows which fields were left over.
///
/// A view must read each field, or say that it has no bearing on the verdict. So a field that a
/// later release adds, or a value of another type, makes its object unchecked.
struct Fields {
  /// The path of the map, as in `spec.postBuild`.
  let path: ByteString
  /// The map as it is written.
  let raw: Value
  private var known: Set<ByteString> = []
  private var inner: [ByteString] = []

  init(_ value: Value?, at path: ByteString) {
    raw = value ?? .null
    self.path = path
  }

  /// The paths of the fields that are set, and that nothing has read.
  var unread: [ByteString] {
    guard let members = raw.object?.members else { return raw.isSet ? [path] : [] }
    let own = members.filter { !known.contains($0.name) && $0.value.isSet }
    return own.map { "\(path).\($0.name)" } + inner
  }

  /// Declares fields that have no bearing on the verdict.
  mutating func ignore(_ names: ByteString...) { known.formUnion(names) }

  /// Returns a field that is handed on as it is, or nil if its type is wrong.
  mutating func read<Result>(_ name: ByteString, as convert: (Value) -> Result?) -> Result? {
    guard let result = raw[name].flatMap(convert) else { return nil }
    known.insert(name)
    return result
  }

  mutating func string(_ name: ByteString) -> ByteString { read(name, as: \.string) ?? "" }

  mutating func flag(_ name: ByteString) -> Bool { read(name, as: \.boolValue) ?? false }

  mutating func list(_ name: ByteString) -> [Value] { read(name, as: \.elements) ?? [] }

  mutating func strings(_ name: ByteString) -> [ByteString] {
    read(name) { value in
      value.elements.flatMap { $0.allSatisfy { $0.string != nil } ? $0.compactMap(\.string) : nil }
    } ?? []
  }

  mutating func map(_ name: ByteString) -> [Value.Object.Member] {
    read(name, as: \.object)?.members ?? []
  }

  /// Reads a map, which counts as empty if it is missing.
  mutating func nested<View>(_ name: ByteString, _ view: (inout Fields) -> View) -> View {
    known.insert(name)
    return viewing(raw[name], at: "\(path).\(name)", view)
  }

  /// Reads a list of maps.
  mutating func each<View>(_ name: ByteString, _ view: (inout Fields) -> View) -> [View] {
    list(name).enumerated().map { viewing($1, at: "\(path).\(name)[\($0)]", view) }
  }

  private mutating func viewing<View>(
    _ value: Value?, at path: ByteString, _ view: (inout Fields) -> View
  ) -> View {
    var fields = Fields(value, at: path)
    defer { inner += fields.unread }
    return view(&fields)
  }
}

extension Value {
  /// Whether it differs from the zero value of its type in Go, which is the same as no value.
  var isSet: Bool {
    object?.members.contains(where: \.value.isSet) ?? ![.null, false, "", .array([])].contains(self)
  }

  /// Whether it is an object of a kind, in any version of an API group.
  func isOf(kind: ByteString, group: ByteString) -> Bool {
    string("kind") == kind && string("apiVersion").hasPrefix(group + "/")
  }
}
