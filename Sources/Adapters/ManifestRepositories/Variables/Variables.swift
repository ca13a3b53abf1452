internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The variables that are substituted in the objects of one Flux Kustomization.
struct Variables {
  var values: [ByteString: Substitution.Variable] = [:]
  /// What all other names stand for.
  var others = Substitution.Variable.literal
  /// Whether Flux is known to substitute them.
  var isStrict = false
  /// The names in the Kustomization and its sources that Flux refuses.
  var invalidNames: [ByteString] = []
  /// The objects from which other Kustomizations take variables, by the names of these.
  var unusedSources: [ByteString: ObjectName] = [:]
  /// The files that can change the values.
  var causes: Set<String> = []

  static func isValidName(_ name: ByteString) -> Bool {
    name.first?.isASCIIDigit == false
      && name.utf8.allSatisfy { isLetterOrDigit($0) || $0 == UInt8(ascii: "_") }
  }

  /// Adds the entries of a ConfigMap or a Secret.
  mutating func add(dataOf object: Value) {
    add(object["data"], isBase64: object["kind"] == "Secret")
    add(object["stringData"])
  }

  mutating func add(_ map: Value?, isBase64: Bool = false) {
    for member in map?.object?.members ?? [] {
      let written = map?.string(member.name) ?? ""
      let text = isBase64 ? Base64.decoded(written).map { ByteString(decoding: $0) } : written
      if let text, !text.hasPrefix("ENC["), !text.contains(UnknownValues.marker) {
        values[member.name] = .known(text.replacing("\n", with: ""))
      } else {
        values[member.name] = .hidden
      }
    }
  }

  /// Adds the values of `--var` where the repository has none.
  mutating func supply(_ given: [ByteString: ByteString]) {
    for (name, value) in given {
      if case .known? = values[name] { continue }
      values[name] = .known(value)
    }
  }

  /// Flux substitutes in an object's YAML, so a variable can become a number, a list or a map.
  /// - Parameter onUndefined: gets each undefined variable. It counts as unknown in the result.
  func substituted(
    in object: Value, _ markers: VariableMarkers,
    onUndefined: @escaping (ByteString) -> Void = { _ in }
  ) throws(SourceError) -> Value {
    let key: ByteString = "kustomize.toolkit.fluxcd.io/substitute"
    let isDisabled = ["labels", "annotations"].contains {
      object[path: "metadata", $0, key] == "disabled"
    }
    guard !isDisabled, object.json.contains(UInt8(ascii: "$")) else { return object }

    let text: Bytes
    do {
      text = try Substitution.apply(
        to: object.yaml, isStrict: isStrict, lookUp: { values[$0] ?? others },
        marker: { name in
          if case .undefined = values[name] ?? others { onUndefined(name) }
          return markers.marker(for: name)
        })
    } catch {
      // The message quotes the text, which may be part of a password.
      guard object["kind"] == "Secret" else { throw error }
      throw SourceError("a variable is malformed or too large; write $${ for a literal ${")
    }
    var reader = DocumentReader(text)
    do { return try reader.next()?.value ?? object } catch {
      throw SourceError("the result is no YAML: \(error.message)")
    }
  }
}

/// Numbers the variables whose values are unknown, so that equal variables get equal markers.
final class VariableMarkers {
  private var names: [ByteString] = []
  private var numbers: [ByteString: Int] = [:]

  var isEmpty: Bool { names.isEmpty }

  func marker(for name: ByteString) -> ByteString {
    let number = numbers[name] ?? names.count
    if numbers.updateValue(number, forKey: name) == nil { names.append(name) }
    return "\(UnknownValues.marker)\(number)x"
  }

  /// Returns the variables whose markers are in a text.
  func names(in text: ByteString) -> [ByteString] {
    guard !isEmpty, text.contains(UnknownValues.marker) else { return [] }
    return text.split(separator: UnknownValues.marker).compactMap { part in
      UInt32(part.prefix { $0 != "x" }).flatMap { names.dropFirst(Int($0)).first }
    }
  }

  /// Returns a text with `${NAME}` in place of each marker.
  func revealed(in text: ByteString) -> ByteString {
    Set(names(in: text)).reduce(text) { $0.replacing(marker(for: $1), with: "${\($1)}") }
  }
}
