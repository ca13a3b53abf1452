internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The fields of an object that a catalog's schema lacks, and that show no sign of a mistake.
///
/// A catalog is often older than the CRD in the cluster, so it cannot tell whether they are valid.
struct UnlistedFields {
  /// The names of the fields, by their positions.
  private(set) var names: [Position: ByteString] = [:]
  /// The sorted letters of each name that the schema has at any depth.
  private var spellings: Set<Bytes> = []

  init(in root: SourceNode, _ schema: SchemaType) {
    addSpellings(of: schema)
    // A kind with a spec grows there, and not at its top level.
    search(root, .structure(schema), mayGrow: schema.field(named: "spec") == nil)
  }

  private static func spelling(of name: ByteString) -> Bytes { name.lowercased().utf8.sorted() }

  private mutating func addSpellings(of type: SchemaType) {
    for field in type.fields {
      spellings.insert(Self.spelling(of: field.name))
      if type.isCustom, let inner = field.type.innermostStructure {
        addSpellings(of: inner)
      }
    }
  }

  private mutating func search(_ node: SourceNode, _ type: FieldType, mayGrow: Bool = true) {
    if let inner = type.element {
      for element in node.elements ?? [] {
        search(element, inner)
      }
    }
    for member in node.members ?? [] {
      if let inner = type.member(member.name) {
        search(member.node, inner)
      } else if mayGrow, case .structure(let parent) = type, mayBeNew(member.name, in: parent) {
        names[member.position] = member.name
      }
    }
  }

  private func mayBeNew(_ name: ByteString, in parent: SchemaType) -> Bool {
    // The fields of metadata do not depend on the CRD.
    guard parent.isCustom, !parent.keepsUnknownFields else { return false }
    let isName = name.utf8.allSatisfy { isLetterOrDigit($0) || "_-".utf8.contains($0) }
    let isMisplacedOrShuffled = spellings.contains(Self.spelling(of: name))
    let isMisspelled = !EditDistance.nearest(name, among: parent.fields.map(\.name)).isEmpty
    return isName && !isMisplacedOrShuffled && !isMisspelled
  }
}
