internal import KeelsonDocuments
internal import KeelsonPrimitives

/// What an ArtifactGenerator copies from a repository into the source of a Kustomization.
///
/// A folder of an artifact can be built in the checkout if the copies keep its files together, in
/// the same layout. Any other artifact is not followed.
/// Source: https://fluxcd.io/flux/components/source/artifactgenerators.
struct Artifact {
  typealias Path = [Substring]

  enum Location {
    case folder(Path)
    case missing
    case unknown
  }

  private struct Copy {
    var alias: Substring
    var origin: Path
    var destination: Path

    /// Returns nil unless it copies one file or one whole folder, and has no further settings.
    init?(_ value: Value) {
      var copy = Fields(value, at: "copy")
      let from = copy.string("from")
      let to = copy.string("to")
      let overwrites = ["", "Overwrite"].contains(copy.string("strategy"))
      let steps = Paths.steps(of: String(from))
      let takesContents = steps.last == "**"
      guard let alias = steps.first else { return nil }
      self.alias = alias
      origin = Array(steps.dropFirst().dropLast(takesContents ? 1 : 0))
      destination = Array(Paths.steps(of: String(to)).dropFirst())
      // As with cp, a file or a folder keeps its name within the destination.
      if !takesContents, to.hasSuffix("/") { destination += origin.suffix(1) }

      let hasPattern = origin.joined().contains { "*?[{".contains($0) }
      guard !hasPattern, to.hasSuffix("/") || !from.hasSuffix("/"), overwrites, copy.unread.isEmpty
      else { return nil }
    }

    /// The folder of the repository that has the place of the artifact's root.
    var root: Path? {
      let root = Array(origin.dropLast(destination.count))
      return root + destination == origin ? [alias] + root : nil
    }
  }

  /// Whether it is made of the cluster's own GitRepository, and so of the files of the checkout.
  let isOwn: Bool
  private let copies: [Copy?]

  /// - Parameter entry: an element of the generator's `artifacts`.
  init(_ entry: Value, of generator: Value) {
    var fields = Fields(entry, at: "artifact")
    // These name the artifact and its version.
    fields.ignore("name", "revision", "originRevision")
    let listed = fields.list("copy").map(Copy.init)
    copies = fields.unread.isEmpty ? listed : listed + [nil]
    isOwn = generator.list("spec", "sources").allSatisfy {
      $0["kind"] == "GitRepository" && $0["name"] == "flux-system"
    }
  }

  /// The files and folders of the repository that it has.
  var origins: [Path] { copies.compactMap { $0?.origin } }

  /// Returns the place in the repository of a folder in the artifact.
  func location(of path: Path) -> Location {
    let known = copies.compactMap(\.self)
    let roots = Set(known.map(\.root))
    let keepsLayout = known.count == 1 || roots.count == 1 && !roots.contains(nil)
    guard known.count == copies.count, keepsLayout else { return .unknown }

    if let copy = known.first(where: { path.starts(with: $0.destination) }) {
      return .folder(copy.origin + path.dropFirst(copy.destination.count))
    }
    let below = known.filter { $0.destination.starts(with: path) }
    if below.isEmpty { return .missing }
    // Flux searches the subfolders of a folder that has no kustomization.
    return below.count == 1 ? .folder(below[0].origin) : .unknown
  }
}
