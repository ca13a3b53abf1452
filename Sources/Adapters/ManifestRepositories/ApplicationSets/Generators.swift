internal import Glibc
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The generators of an ApplicationSet that need only the repository: list, Git, and their matrix.
///
/// Source: https://argo-cd.readthedocs.io/en/stable/operator-manual/applicationset/Generators.
struct Generators {
  typealias Problem = ApplicationSet.Problem

  /// The files from which parameters were read.
  private(set) var files: [String] = []

  private let templates: ParameterTemplates
  /// The folders that may be the root of the repository, the outermost first.
  private let roots: [String]
  private let url: ByteString?
  private let tree: any FileTree
  private let hasNewFileGlobbing: Bool

  init(_ templates: ParameterTemplates, near file: String, in survey: Survey, at url: ByteString?) {
    let checkout = survey.checkout
    tree = survey.tree
    hasNewFileGlobbing = survey.toolSettings.hasNewFileGlobbing
    self.templates = templates
    self.url = url
    let above = Paths.ancestry(of: Paths.parent(of: file), upTo: checkout.root)
    roots = checkout.isGit ? [checkout.root] : above.reversed()
  }

  /// Returns the parameters of each Application.
  /// - Parameter inherited: within a matrix, the parameters of its first generator.
  mutating func parameters(of generator: Value, inheriting inherited: Value = .emptyObject)
    throws(Problem) -> [Value]
  {
    var sets: [Value] = []
    for member in generator.object?.members ?? [] {
      var fields = Fields(member.value, at: member.name)
      // `ApplicationSet` reads it.
      fields.ignore("template")
      switch member.name {
      case "selector": continue
      case "list": sets += try listParameters(&fields)
      case "git": sets += try gitParameters(GitGenerator(&fields), inheriting: inherited)
      case "matrix": sets += try matrixParameters(fields.list("generators"))
      default: throw .unsupported("the generator \(member.name) is not expanded")
      }
      if let field = fields.unread.first { throw .unsupported("\(field) is not evaluated") }
    }
    guard let selector = generator["selector"], !selector.isNull else { return sets }
    let operators = selector.list("matchExpressions").map { $0.string("operator") }
    if let wrong = operators.first(where: {
      !["In", "NotIn", "Exists", "DoesNotExist"].contains($0)
    }) {
      throw .invalid("a selector has the unknown operator \(wrong)")
    }
    return sets.filter { ObjectRules.selects(selector, ParameterTemplates.flattened($0)) }
  }

  private func listParameters(_ list: inout Fields) throws(Problem) -> [Value] {
    let elements = list.list("elements")
    for element in elements where !templates.usesGo {
      let members = element.with("values", nil).object?.members ?? []
      let values = element["values"]?.object?.members ?? []
      if let other = (members + values).first(where: { $0.value.string == nil }) {
        throw .invalid("without goTemplate, the parameter \(other.name) must be a string")
      }
    }
    let embedded = LoadedFile(name: "", bytes: Bytes(list.string("elementsYaml").utf8))
    return elements.map(templates.parameters)
      + (try Self.parameterSets(in: embedded, "elementsYaml"))
  }

  /// The second generator may use the parameters of the first, which also win in a conflict.
  private mutating func matrixParameters(_ generators: [Value]) throws(Problem) -> [Value] {
    guard generators.count == 2 else { throw .invalid("a matrix must have exactly two generators") }
    var sets: [Value] = []
    for first in try parameters(of: generators[0]) {
      // `values` may also use the generator's own parameters, so they are rendered later.
      let values = generators[1][path: "git", "values"]
      var second = try templates.rendered(Self.with(values: nil, generators[1]), with: first)
      second = Self.with(values: values, second)
      for own in try parameters(of: second, inheriting: first) {
        sets.append(Self.merged(first, over: own))
      }
      guard sets.count <= RepositoryLimits.generatedApplications else { break }
    }
    return sets
  }

  private static func with(values: Value?, _ generator: Value) -> Value {
    generator["git"] == nil ? generator : generator.with(path: ["git", "values"], values)
  }

  private static func merged(_ first: Value, over second: Value) -> Value {
    guard let members = first.object?.members, second.object != nil else { return first }
    return members.reduce(second) {
      $0.with($1.name, merged($1.value, over: second[$1.name] ?? .null))
    }
  }

  // MARK: Git

  private struct GitGenerator {
    let url: ByteString
    let wantsFolders: Bool
    let entries: [(pattern: String, excludes: Bool)]
    let prefix: ByteString
    let values: Value?

    init(_ git: inout Fields) {
      // The checkout stands for whichever commit the revision names.
      git.ignore("revision", "requeueAfterSeconds")
      func entries(_ name: ByteString) -> [(pattern: String, excludes: Bool)] {
        git.each(name) { (String($0.string("path")), $0.flag("exclude")) }
      }
      let folders = entries("directories")
      let files = entries("files").map { (String($0.trimmingPrefix("./")), $1) }
      wantsFolders = !folders.isEmpty
      self.entries = wantsFolders ? folders : files
      url = Sync.normalized(url: git.string("repoURL"))
      prefix = git.string("pathParamPrefix")
      values = git.read("values", as: \.object).map(Value.object)
    }
  }

  private mutating func gitParameters(_ git: GitGenerator, inheriting inherited: Value)
    throws(Problem)
    -> [Value]
  {
    let wantsFolders = git.wantsFolders
    if hasNewFileGlobbing, !wantsFolders {
      throw .unsupported("the new file globbing of Argo CD is not implemented")
    }
    // Without the URL of the checkout, only a folder that it has shows that it is the one meant.
    let isOwn =
      url.map { $0 == git.url }
      ?? git.entries.contains { Paths.steps(of: $0.pattern).first?.contains("*") == false }
    guard isOwn else { throw .unsupported("its Git generator may read another repository") }

    let tree = tree
    let found = roots.lazy.map { (root: $0, paths: Self.paths(of: git, in: $0, tree)) }
      .first { !$0.paths.isEmpty }
    guard let (root, paths) = found else {
      throw .unsupported("its Git generator finds nothing in this repository")
    }

    var sets: [Value] = []
    for path in paths {
      var contents = [Value.emptyObject]
      if !wantsFolders {
        files.append("\(root)/\(path)")
        contents = try Self.parameterSets(in: tree.file(at: "\(root)/\(path)"), ByteString(path))
        if contents.isEmpty { contents = [.emptyObject] }
      }
      let location = pathParameters(
        path, isFolder: wantsFolders, prefix: git.prefix)

      for content in contents {
        let own = (location.object?.members ?? []).reduce(templates.parameters(from: content)) {
          $0.with($1.name, $1.value)
        }
        guard let written = git.values else {
          sets.append(own)
          continue
        }
        let values = try templates.rendered(written, with: Self.merged(inherited, over: own))
        sets.append(Self.merged(templates.parameters(from: .object(["values": values])), over: own))
      }
    }
    return sets
  }

  private func pathParameters(_ path: String, isFolder: Bool, prefix: ByteString) -> Value {
    let steps = path.split(separator: "/").map { ByteString($0) }
    let folders = isFolder ? steps : steps.count > 1 ? steps.dropLast() : ["."]
    var names: [(ByteString, ByteString)] = [("basename", folders[folders.count - 1])]
    if !isFolder { names.append(("filename", steps[steps.count - 1])) }

    var fields = Value.emptyObject
    for (field, name) in names {
      fields = fields.with(field, .string(name))
        .with(field + "Normalized", .string(TemplateFunctions.normalized(name)))
    }
    let folder = Value.string(folders.joined(separator: "/"))
    let place: ArraySlice<ByteString> = prefix.isEmpty ? ["path"] : [prefix, "path"]
    if templates.usesGo {
      let whole = fields.with("path", folder).with("segments", .array(folders.map(Value.string)))
      return Value.emptyObject.with(path: place, whole)
    }

    let name = place.joined(separator: ".")
    var flat = ParameterTemplates.flattened(Value.emptyObject.with(name, fields)).with(name, folder)
    for (index, step) in folders.enumerated() {
      flat = flat.with("\(name)[\(index)]", .string(step))
    }
    return flat
  }

  /// A file has one map of parameters, or a list of them.
  private static func parameterSets(in file: any ManifestFile, _ title: ByteString) throws(Problem)
    -> [Value]
  {
    var documents: [Value] = []
    if let error = file.forEachObject({ documents.append($0.value) }) {
      throw .invalid("\(title):\(error.position): \(error.message)")
    }
    let sets = documents.first.map { $0.elements ?? [$0] } ?? []
    guard sets.allSatisfy({ $0.object != nil }) else {
      throw .invalid("\(title) must hold a map, or a list of maps")
    }
    return sets
  }

  /// Returns the sorted paths that an entry includes, and that none excludes.
  private static func paths(of git: GitGenerator, in root: String, _ tree: any FileTree) -> [String]
  {
    let wantsFolders = git.wantsFolders
    func patterns(excluding: Bool) -> [String] {
      git.entries.filter { $0.excludes == excluding }.map(\.pattern)
    }
    // Folders are matched by Go's path.Match, and files by `git ls-files`, where * spans folders.
    func matches(_ path: String, _ pattern: String) -> Bool {
      unsafe fnmatch(pattern, path, wantsFolders ? FNM_PATHNAME : 0) == 0
    }

    var found: Set<String> = []
    for pattern in patterns(excluding: false) {
      let steps = pattern.split(separator: "/")
      let fixed = steps.dropLast().prefix { !$0.contains { "*?[\\".contains($0) } }
      if steps.contains("..") { continue }

      var pending = [fixed.map { $0 + "/" }.joined()]
      var visitCount = 0
      while let prefix = pending.popLast(), visitCount < RepositoryLimits.surroundingFolders {
        visitCount += 1
        for name in tree.names(in: "\(root)/\(prefix)") ?? []
        where name != ".git" {
          let path = prefix + name
          let isFolder = tree.isFolder("\(root)/\(path)")
          // A link could lead out of the repository, and Argo CD skips hidden folders.
          guard tree.canonical("\(root)/\(path)") == "\(root)/\(path)",
            !(wantsFolders && name.hasPrefix("."))
          else { continue }
          if isFolder == wantsFolders, matches(path, pattern) { found.insert(path) }
          if isFolder, !wantsFolders || path.count(where: { $0 == "/" }) + 1 < steps.count {
            pending.append(path + "/")
          }
        }
      }
    }
    let excluded = patterns(excluding: true)
    return found.filter { path in !excluded.contains { matches(path, $0) } }.sorted()
  }
}
