internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A document whose values SOPS has encrypted. A tool such as Flux decrypts it before the apply.
struct SOPSDocument {
  private let root: SourceNode

  init?(_ node: SourceNode) {
    guard node["sops"]?["mac"] != nil else { return nil }
    root = node
  }

  /// The document with stand-ins for its values; nil unless it is a Secret, and all else is readable.
  var secret: SourceNode? {
    guard root["kind"]?.string == ResourceType.secrets.kind, var members = root.members else {
      return nil
    }
    members.removeAll { $0.name == "sops" }
    for index in members.indices {
      // An empty JSON object is valid in every type of Secret.
      switch members[index].name {
      case "data": Self.replaceValues(in: &members[index].node, with: "e30=")
      case "stringData": Self.replaceValues(in: &members[index].node, with: "{}")
      default: if members[index].node.value.jsonText.contains("ENC[") { return nil }
      }
    }
    var secret = root
    secret.content = .object(members)
    return secret
  }

  private static func replaceValues(in map: inout SourceNode, with standIn: Value) {
    guard var members = map.members else { return }
    for index in members.indices where members[index].node.string?.hasPrefix("ENC[") == true {
      members[index].node.content = .scalar(standIn)
    }
    map.content = .object(members)
  }
}
