import Foundation
import Testing

/// Checks the structure of the Kubernetes modules that ARCHITECTURE.md describes.
@Suite("The structure of the Kubernetes modules")
struct KubernetesStructureTests {
  private struct SourceFile {
    var module: String
    /// The folder within the module; empty at its top level.
    var folder: String
    var name: String
    /// The source without comment lines.
    var code: String
  }

  /// Files that compare a kind's name which is data in the object that they read, with the field that holds it.
  private static let allowedNameComparisons = [
    "BootstrapPolicy": "a subject's kind", "RoleBinding": "the kinds of subjects and of `roleRef`",
    "EscalationGuard": "`roleRef.kind`", "LimitRanger": "the `type` of a limit",
    "NodeRestriction": "an owner reference's kind", "PodBinding": "`target.kind`",
    "PodTopologyLabelsPlugin": "`target.kind`",
    "AdmissionSettings": "none: plugins are named after kinds",
    "AuthorizationConfiguration": "none: an authorizer is named after a kind",
    "EventRateLimit": "none: a type of limit is named after a kind",
    "NodeTokenRules": "`boundObjectRef.kind`", "TokenRequest": "`boundObjectRef.kind`",
    "Webhook": "the configuration's own `kind`", "ObjectDifference": "the manifest's own `kind`",
    "ReleaseHook": "the manifest's own `kind`", "Autoscalers": "the object's own `kind`",
    "OperatorReach": "the kinds of subjects and of `roleRef`",
    "TargetRelease+Additions": "none: it is a generated table of kinds",
  ]

  private static let kindModules = [
    "Kinds", "KindRules", "CoreKinds", "WorkloadKinds", "ClusterKinds",
  ]

  /// Modules whose job is about particular resources, as that of an admission plugin or a controller is. They may match a
  /// `ResourceType` against constants such as `.pods`. All others must use `ResourceStrategy`.
  private static let resourceSpecificModules =
    kindModules + [
      "Admission", "Audit", "Authentication", "Authorization", "Controllers", "Manifests",
      "AccessReview", "Dependencies", "StoredObjects",
      "ObjectPrinting", "ObjectRecovery", "TakeoverPreflight",
    ]

  /// Exceptions in the other modules.
  private static let allowedTypeComparisons = [
    "KeyRequests": "RBAC treats a Namespace as being in itself"
  ]

  private static func sources() throws -> [SourceFile] {
    let root = ImportDirectionTests.root.appending(path: "Sources")
    let folders =
      ImportDirectionTests.kubernetesLayers.map { "\($0)/" }
      + ImportDirectionTests.kubernetesServer.map { "Servers/\($0)/" }
    return try FileManager.default.subpathsOfDirectory(atPath: root.path).sorted().filter {
      folders.contains(where: $0.hasPrefix)
        && $0.hasSuffix(".swift") && !$0.hasSuffix("+Data.swift") && !$0.contains("/Generated/")
    }.map { path in
      let parts = path.dropLast(".swift".count).split(separator: "/").map(String.init)
      let lines = try String(contentsOf: root.appending(path: path), encoding: .utf8)
        .split(separator: "\n").filter { !$0.drop { $0 == " " }.hasPrefix("//") }
      return SourceFile(
        module: parts[1], folder: parts.dropFirst(2).dropLast().joined(separator: "/"),
        name: parts[parts.count - 1], code: lines.joined(separator: "\n"))
    }
  }

  /// Returns the first capture group of each match. Swift's `Regex` would take minutes on all sources.
  private static func captures(_ pattern: String, in text: String) throws -> [String] {
    let text = NSString(string: text)
    return try NSRegularExpression(pattern: pattern, options: .anchorsMatchLines)
      .matches(in: text as String, range: NSRange(location: 0, length: text.length))
      .map { text.substring(with: $0.range(at: 1)) }
  }

  // MARK: Cycles

  /// Returns the dependencies that are part of a cycle. A folder depends on another one if it names a top-level
  /// declaration of it.
  private static func cycles(in files: [SourceFile]) throws -> [String] {
    let topLevel =
      #"^(?:@\S+ )*(?:public |package )?(?:final |indirect )?(?:struct|enum|class|actor|protocol|typealias|func) (\w+)"#
    var folders: [String: String] = [:]
    for file in files {
      for name in try captures(topLevel, in: file.code) { folders[name] = file.folder }
    }
    var uses: [String: [String: String]] = [:]
    for file in files {
      let own = try captures(#"\b(?:struct|enum|class|typealias|func) (\w+)"#, in: file.code)
      // Strings and comments match as a whole, so that the words in them do not count.
      let tokens = #"("""[\s\S]*?"""|"(?:[^"\\\n]|\\.)*"|//.*|(?<![.\w])[A-Za-z]\w*)"#
      for name in Set(try captures(tokens, in: file.code)).subtracting(own) {
        guard let folder = folders[name], folder != file.folder else { continue }
        uses[file.folder, default: [:]][folder] = "\(file.name) uses \(name)"
      }
    }
    func reachable(from start: String) -> Set<String> {
      var (seen, pending) = (Set<String>(), [start])
      while let folder = pending.popLast() {
        pending += uses[folder, default: [:]].keys.filter { seen.insert($0).inserted }
      }
      return seen
    }
    return uses.flatMap { folder, used in
      used.filter { reachable(from: $0.key).contains(folder) }.map(\.value)
    }.sorted()
  }

  @Test("the folders of a module form no dependency cycle")
  func folderCycles() throws {
    let modules = Dictionary(grouping: try Self.sources(), by: \.module)
    #expect(modules.count > 10)
    for (module, files) in modules { #expect(try Self.cycles(in: files) == [], "\(module)") }
  }

  @Test("a cycle through three folders is found")
  func plantedCycle() throws {
    let files = [("A", "B"), ("B", "C"), ("C", "A"), ("D", "A")].map { name, used in
      SourceFile(module: "M", folder: name, name: name, code: "struct \(name) { let x: \(used) }")
    }
    #expect(try Self.cycles(in: files) == ["A uses B", "B uses C", "C uses A"])
  }

  @Test("handlers use only the part of the context that they are given")
  func handlerContexts() throws {
    let handlers = try Self.sources().filter {
      $0.folder == "Handlers" && $0.name.contains("Handler")
    }
    #expect(handlers.count >= 4)
    #expect(handlers.filter { $0.code.contains("call.context") }.map(\.name) == [])
  }

  // MARK: Fields

  /// Files of the typed modules that read documents without a view, by the kind of document.
  private static let untypedDocuments = [
    "JSON Schemas, whose keywords are handled as data":
      "CRDSchemaValidator DefaultValidator RuleCompilation SchemaErrors+Keywords SchemaErrors+Rules SchemaErrors+Structure SchemaNode",
    "custom resources":
      "BackupScheduleRules CustomObjectRules EmbeddedResources EmbeddedResources+Normalization",
    "types outside the schema":
      "AdmissionAttributes AuditRecord HPAConversion RetiredVersion ServiceAccountClaims StorageVersion WebhookCall WebhookVerdict",
    "configuration files":
      "ABACPolicy AdmissionConfiguration AuditPolicy AuditRule AuthenticationConfiguration AuthorizationConfiguration AuthorizationWebhookRules EventRateLimit Kubeconfig LimitedResource",
    "Keelson's own records": "IssuedCertificate ServerRecord StoredCA",
  ]

  /// Returns the first name of each string that an accessor or an error takes as a field.
  private static func fieldStrings(in code: String) throws -> [String] {
    let accessor =
      #"[\w)\]?]\[(?:path: )?|[\w)\]?]\.(?:string|list|number)\(\s*|\.(?:with|field)\(\s*(?:path: \[)?"#
    let error =
      #"\b(?:required|invalid|forbidden\w*|duplicate|unsupported|notFound|immutable|too\w+)\(\s*|\bat: \[?"#
    // These are keys of resource lists and of a Secret's data, or paths that only errors have.
    let others = #"(?:storage|pods|token|username|tls\.\w+|(?:requests|limits)\.[^"]*)""#
    return try captures(
      #"(?:\#(accessor)|\#(error))(?<!data\[)"(?!\#(others)|namespace", namespace)([\w-]+)(?:"|\.[a-z\\][^"/ ]*"|\[)"#,
      in: code)
  }

  @Test("rules reach the fields of built-in kinds through views")
  func typedFields() throws {
    let table = ImportDirectionTests.root.appending(
      path: "scripts/generate/tables/kubernetes-schema.tsv")
    let fields = Set(
      try Self.captures(#"^\S+\t(\S+)"#, in: String(contentsOf: table, encoding: .utf8)))
    let files = try Self.sources().filter {
      try
        (Self.kindModules + [
          "Admission", "Audit", "Authentication", "Authorization", "Controllers",
        ]).contains($0.module)
        && !fields.isDisjoint(with: Self.fieldStrings(in: $0.code))
    }
    let allowed = Self.untypedDocuments.values.flatMap { $0.split(separator: " ") }.map(String.init)
    #expect(files.map(\.name).sorted() == allowed.sorted())
  }

  @Test(
    "fields that a string names are found",
    arguments: [
      #"pod["spec"]"#, #"pod.string("spec", "os")"#, #"required("spec.os")"#,
      #"pod?[path: "spec", "os"]"#,
    ])
  func plantedField(code: String) throws { #expect(try Self.fieldStrings(in: code) == ["spec"]) }

  // MARK: Kinds

  private static func nameComparisons(in code: String, kinds: String) throws -> [String] {
    let name = #""(?:\#(kinds))""#
    let grouped = #"/(?:\#(kinds))""#
    return try captures(
      #"((?:[=!]= |\bcase [^:\n]*|isA\(|contains\()\#(name)|\#(name) [=!]=|\#(name)\]\.contains|\#(grouped))"#,
      in: code)
  }

  private static func kindNames() throws -> String {
    let table = ImportDirectionTests.root.appending(
      path: "scripts/generate/tables/kubernetes-resources.tsv")
    return try String(contentsOf: table, encoding: .utf8).split(separator: "\n").dropFirst()
      .map { $0.split(separator: "\t", omittingEmptySubsequences: false)[3] }.joined(separator: "|")
  }

  @Test("only Kinds compares the name of a kind")
  func kindNameComparisons() throws {
    let kinds = try Self.kindNames()
    let files = try Self.sources().filter {
      try !Self.kindModules.contains($0.module)
        && !Self.nameComparisons(in: $0.code, kinds: kinds).isEmpty
    }
    #expect(files.map(\.name).sorted() == Self.allowedNameComparisons.keys.sorted())
  }

  @Test(
    "comparisons of a kind's name are found",
    arguments: [
      #"type.kind == "Job""#, #"case ("", "Pod"): break"#, #"let kinds = ["apps/Deployment"]"#,
      #"["Secret", "Node"].contains(kind)"#,
    ])
  func plantedComparison(code: String) throws {
    #expect(try !Self.nameComparisons(in: code, kinds: Self.kindNames()).isEmpty)
  }

  @Test("generic code does not single out a resource")
  func resourceComparisons() throws {
    let sources = try Self.sources()
    let builtIn = try #require(sources.first { $0.name == "ResourceType+BuiltIn" })
    let constants = try Self.captures(#"static let (\w+) = builtIn"#, in: builtIn.code)
    #expect(constants.contains("pods"))
    let pattern =
      #"((?:isA\(|type [=!]= |type \{\s*case )\.(?:\#(constants.joined(separator: "|")))\b)"#
    let files = try sources.filter {
      try !Self.resourceSpecificModules.contains($0.module)
        && !Self.captures(pattern, in: $0.code).isEmpty
    }
    #expect(files.map(\.name).sorted() == Self.allowedTypeComparisons.keys.sorted())
  }
}
