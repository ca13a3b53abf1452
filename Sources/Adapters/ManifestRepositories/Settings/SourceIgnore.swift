internal import Glibc
internal import KeelsonPrimitives

/// The files that Flux leaves out of a Git source. The patterns have the syntax of `.gitignore`.
///
/// Source: "Excluding files" in https://fluxcd.io/flux/components/source/gitrepositories.
struct SourceIgnore {
  private struct Pattern {
    var folder: String
    var isNegated: Bool
    var isForFolders: Bool
    var components: [String]

    /// Returns nil for a comment or an empty line.
    init?(_ line: Substring, in folder: String) {
      self.folder = folder
      isNegated = line.hasPrefix("!")
      var text = line.dropFirst(isNegated ? 1 : 0)
      while text.last == " " { text.removeLast() }
      isForFolders = text.hasSuffix("/")
      components = text.split(separator: "/").map(String.init)
      if components.isEmpty || line.hasPrefix("#") { return nil }
      // At the end, it stands for the contents of a folder.
      if components.last == "**" { components.append("*") }
      if !text.dropLast().contains("/") { components.insert("**", at: 0) }
    }

    /// Whether it matches a file, or one of the folders above it.
    func matches(_ file: String) -> Bool {
      let names = Paths.relative(file, to: folder).split(separator: "/").map(String.init)
      // The numbers of names that the components so far can stand for.
      var counts = [0]
      for component in components {
        guard let least = counts.first else { return false }
        if component == "**" {
          counts = Array(least...names.count)
          continue
        }
        counts = counts.filter { $0 < names.count }
          .filter { unsafe fnmatch(component, names[$0], 0) == 0 }.map { $0 + 1 }
      }
      return counts.contains { $0 < names.count || !isForFolders }
    }
  }

  private static let defaults: [Substring] = [
    ".github/", ".circleci/", ".travis.yml", ".gitlab-ci.yml", "appveyor.yml", ".drone.yml",
    "cloudbuild.yaml", "codeship-services.yml", "codeship-steps.yml", ".goreleaser.yml",
    ".sops.yaml", ".flux.yaml", "*.jpg", "*.jpeg", "*.gif", "*.png", "*.wmv", "*.flv", "*.tar.gz",
    "*.zip",
  ]

  private var patterns: [Pattern] = []

  /// Reads the patterns for the files of a folder. If there are any, the defaults do not apply.
  /// - Parameter ignore: the field of that name in the GitRepository.
  init(in folder: String, of index: FileIndex, adding ignore: ByteString) {
    let checkout = index.checkout
    for parent in Paths.ancestry(of: folder, upTo: checkout.root).reversed() {
      let path = parent + "/.sourceignore"
      guard let bytes = try? index.contents(of: path) else { continue }
      let lines = String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline)
      patterns += lines.compactMap { Pattern($0, in: parent) }
    }
    let own = String(ignore).split(whereSeparator: \.isNewline)
    patterns += own.compactMap { Pattern($0, in: checkout.root) }
    if patterns.isEmpty { patterns = Self.defaults.compactMap { Pattern($0, in: checkout.root) } }
  }

  func contains(_ file: String) -> Bool {
    patterns.last { $0.matches(file) }?.isNegated == false
  }
}
