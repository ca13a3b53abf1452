package import KeelsonPrimitives

extension JSONText {
  /// Returns an object with the fields that have a value. Each value must be JSON already.
  package static func object(_ fields: [(String, String?)]) -> String {
    let members = fields.compactMap { name, value in value.map { "\"\(name)\":\($0)" } }
    return "{" + members.joined(separator: ",") + "}"
  }
}
