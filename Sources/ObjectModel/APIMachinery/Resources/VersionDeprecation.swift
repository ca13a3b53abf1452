internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The warnings for the deprecated versions of a CRD.
enum VersionDeprecation {
  /// Returns the warning of each deprecated version. The default one recommends the best newer version, if there is one.
  static func warnings(in spec: Value) -> [ByteString: ByteString] {
    let (group, kind) = (spec.string("group"), spec.string("names", "kind"))
    let versions = spec.list("versions")
    let best = versions.filter { $0["served"] == true && $0["deprecated"] != true }
      .map { $0.string("name") }.min(by: ResourceTable.isPreferred)
    var warnings: [ByteString: ByteString] = [:]
    for version in versions where version["deprecated"] == true {
      let name = version.string("name")
      var standard = "\(group)/\(name) \(kind) is deprecated"
      if let best, ResourceTable.isPreferred(best, name) {
        standard += "; use \(group)/\(best) \(kind)"
      }
      warnings[name] = version["deprecationWarning"]?.string ?? standard
    }
    return warnings
  }
}
