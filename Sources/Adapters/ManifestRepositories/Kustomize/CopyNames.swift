/// The names of the files and folders in the copy that kustomize builds, with their originals.
struct CopyNames {
  private var originals: [String] = []

  private static let stem = "keelson-copy-"

  /// Returns the name for a new copy of a file, or of the folder of a kustomization file.
  mutating func add(_ original: String) -> String {
    originals.append(original)
    return "\(Self.stem)\(originals.count - 1)"
  }

  /// Returns the original of the last copy that a text names.
  func last(in text: some StringProtocol) -> String? {
    let text = String(text)
    return text.ranges(of: Self.stem).last.flatMap { original(numbered: text[$0.upperBound...]) }
  }

  /// Returns a text with the paths of the originals in place of the names.
  func restored(in text: String, relativeTo folder: String) -> String {
    let parts = text.replacing("../" + Self.stem, with: Self.stem)
      .split(separator: Self.stem, omittingEmptySubsequences: false)
    return parts.dropFirst().reduce(String(parts.first ?? "")) { result, part in
      let rest = part.drop(while: \.isNumber)
      // The name of a copied file follows, which tells the whole path.
      guard rest != "/", let path = original(numbered: part) else { return result }
      return result + Paths.relative(path, to: folder) + rest.trimmingPrefix("/kustomization.yaml")
    }
  }

  /// Returns the original whose number begins the text.
  private func original(numbered text: Substring) -> String? {
    Int(text.prefix(while: \.isNumber)).flatMap { originals.dropFirst($0).first }
  }
}
