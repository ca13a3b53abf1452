internal import Glibc
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// An order to apply a folder: a Flux Kustomization, or a source of an Argo CD Application.
struct Sync {
  let object: RenderedObject
  let isFlux: Bool
  /// The Kustomization's `spec`, or the Application's source.
  let spec: Value
  /// The field of the object that holds `spec`.
  private var specField: ByteString = "spec"

  static let keywords: [StaticString] = [
    "kustomize.toolkit.fluxcd.io/", "argoproj.io/", "fluxcd.controlplane.io/",
  ]

  static func all(in object: RenderedObject) -> [Sync] {
    let apiVersion = object.value.string("apiVersion")
    guard let spec = object.value["spec"] else { return [] }
    switch object.value["kind"] {
    case "Kustomization" where apiVersion.hasPrefix("kustomize.toolkit.fluxcd.io/"):
      return [Sync(object: object, isFlux: true, spec: spec)]
    case "Application" where isApplication(object.value):
      var sources: [(field: ByteString, value: Value)] =
        spec.list("sources").enumerated().map { ("spec.sources[\($0)]", $1) }
      if sources.isEmpty, let dry = spec[path: "sourceHydrator", "drySource"] {
        sources = [("spec.sourceHydrator.drySource", dry)]
      } else if sources.isEmpty {
        sources = [("spec.source", spec["source"] ?? .null)]
      }
      return sources.filter { $0.value["path"] != nil && $0.value["chart"] == nil }
        .map { Sync(object: object, isFlux: false, spec: $0.value, specField: $0.field) }
    default: return []
    }
  }

  static func isApplication(_ object: Value) -> Bool {
    object["kind"] == "Application" && object.string("apiVersion").hasPrefix("argoproj.io/")
  }

  /// Returns the path in the object of a field of `spec`.
  func field(_ name: ByteString) -> ByteString { "\(specField).\(name)" }

  var applier: Applier {
    let options = object.value.list("spec", "syncPolicy", "syncOptions").compactMap(\.string)
    return isFlux ? .flux : .argoCD(syncOptions: options)
  }

  /// The fields that tell Argo CD how to build the source. It ignores those that set nothing.
  var sourceTypes: [ByteString] {
    func isSet(_ value: Value) -> Bool {
      value.object?.members.contains { isSet($0.value) }
        ?? ![.null, false, "", .array([])].contains(value)
    }
    return ["kustomize", "helm", "directory", "plugin"].filter { isSet(spec[$0] ?? .null) }
  }

  var namespace: ByteString { object.value.string("metadata", "namespace") }

  var name: ByteString { object.value.string("metadata", "name") }

  var title: ByteString {
    "\(object.value.string("kind")) \(namespace.isEmpty ? name : "\(namespace)/\(name)")"
  }

  /// The steps of the path, which is relative to the root of the source.
  var path: [Substring] { Self.steps(of: spec.string("path")) }

  static func steps(of path: ByteString) -> [Substring] {
    String(path).split(separator: "/").filter { $0 != "." }
  }

  /// `KIND/NAMESPACE/NAME` of Flux's source, or Argo CD's URL.
  var source: ByteString {
    guard isFlux else { return Self.normalized(url: spec.string("repoURL")) }
    let reference = spec["sourceRef"] ?? .null
    let namespace = reference.string("namespace", or: namespace)
    return "\(reference.string("kind"))/\(namespace)/\(reference.string("name"))"
  }

  /// The source, with the revision that an Application takes from it.
  var revision: ByteString { "\(source) \(spec.string("targetRevision", or: "HEAD"))" }

  /// `KIND/NAMESPACE/NAME` of the ConfigMaps and Secrets that hold its variables.
  var variableKeys: [ByteString] {
    spec.list("postBuild", "substituteFrom").map {
      "\($0.string("kind"))/\(namespace)/\($0.string("name"))"
    }
  }

  /// Whether the source is the one that Flux's installers create for the cluster's own repository.
  /// In another namespace it may be a tenant's, unless the order has the installer's name too.
  var hasBootstrapSource: Bool {
    guard spec[path: "sourceRef", "name"] == "flux-system" else { return false }
    let home = spec.string("sourceRef", "namespace", or: namespace)
    return home.isEmpty || home == "flux-system" || name == "flux-system"
  }

  /// Whether the source is an archive, which may hold any subfolder of the repository.
  var hasPackedSource: Bool { isFlux && spec[path: "sourceRef", "kind"] != "GitRepository" }

  var hasArtifactSource: Bool { spec[path: "sourceRef", "kind"] == "ExternalArtifact" }

  /// Returns the owner and the name of a repository, which its HTTPS and SSH addresses share.
  static func normalized(url: ByteString) -> ByteString {
    let parts = url.lowercased().split { $0 == "/" || $0 == ":" || $0 == "@" }
    let name = parts.suffix(2).joined(separator: "/")
    return name.hasSuffix(".git") ? ByteString(name.dropLast(4)) : name
  }

  /// The cluster that gets the objects; nil for the one that has this order.
  var destination: ByteString? {
    if isFlux {
      guard let config = spec["kubeConfig"] else { return nil }
      let name = config.string("secretRef", "name", or: config.string("configMapRef", "name"))
      return "\(namespace)/\(name)"
    }
    let target = object.value[path: "spec", "destination"] ?? .null
    let name = target.string("server", or: target.string("name", or: "in-cluster"))
    return name == "in-cluster" || name.hasPrefix("https://kubernetes.default.svc") ? nil : name
  }

  /// The namespace that Argo CD gives to objects that name none.
  var defaultNamespace: Value? { object.value[path: "spec", "destination", "namespace"] }

  /// Whether Argo CD takes the plain files, even if the folder has a kustomization.
  var isDirectory: Bool {
    spec[path: "directory", "recurse"] == true || !spec.string("directory", "include").isEmpty
      || !spec.string("directory", "exclude").isEmpty
  }

  /// Whether a file or a subfolder counts, if the folder has no kustomization.
  /// - Parameter path: relative to that folder.
  func takes(_ path: String, isFolder: Bool) -> Bool {
    if isFolder { return isFlux || spec[path: "directory", "recurse"] == true }
    let endings = isFlux ? [".yaml", ".yml"] : [".yaml", ".yml", ".json", ".jsonnet"]
    return endings.contains(where: path.hasSuffix)
      && Self.matches(path, spec.string("directory", "include", or: "*"))
      && !Self.matches(path, spec.string("directory", "exclude"))
  }

  /// Matches a pattern that may have one list of alternatives, as in `*.{yaml,yml}`.
  private static func matches(_ path: String, _ pattern: ByteString) -> Bool {
    let parts = String(pattern).split(omittingEmptySubsequences: false) { "{}".contains($0) }
    let patterns =
      parts.count == 3
      ? parts[1].split(separator: ",").map { "\(parts[0])\($0)\(parts[2])" } : [String(pattern)]
    return patterns.contains { unsafe fnmatch($0, path, 0) == 0 }
  }

  /// Returns the fields and files that Flux or Argo CD would act on, but that are ignored here.
  func unsupportedSettings(in folder: String) -> [ByteString] {
    if isFlux {
      let fields: [ByteString] = ["patchesStrategicMerge", "patchesJson6902"]
      return fields.filter { !spec.list($0).isEmpty }
    }
    let overrides: [ByteString] = [".argocd-source.yaml", ".argocd-source-\(name).yaml"]
    var settings = overrides.filter { Paths.isFile(folder + "/" + String($0)) }
    for field: ByteString in ["include", "exclude"] {
      let listCount = String(spec.string("directory", field)).count { $0 == "{" }
      if listCount > 1 { settings.append("directory.\(field)") }
    }
    return settings
  }

  /// Returns a kustomization with this order's changes. Both tools edit the file before the build.
  func edited(_ kustomization: Kustomization) -> Kustomization {
    let settings = isFlux ? spec : BuildEnvironment(of: self).expanded(spec["kustomize"] ?? .null)
    var content = kustomization.content
    func set(_ field: ByteString, from name: ByteString) {
      if !Value.isMissing(settings[name]) { content = content.with(field, settings[name]) }
    }
    func append(_ entries: [Value], to field: ByteString) {
      if !entries.isEmpty { content = content.with(field, .array(content.list(field) + entries)) }
    }
    set("namespace", from: isFlux ? "targetNamespace" : "namespace")
    set("namePrefix", from: "namePrefix")
    set("nameSuffix", from: "nameSuffix")
    append(settings.list("patches"), to: "patches")
    let components = settings.list("components").filter { entry in
      settings["ignoreMissingComponents"] != true
        || kustomization.resolve(String(entry.string ?? "")) != nil
    }
    append(components, to: "components")

    func replace(_ entries: [Value], in field: ByteString) {
      for entry in entries {
        let others = content.list(field).filter { $0["name"] != entry["name"] }
        content = content.with(field, .array(others + [entry]))
      }
    }
    replace(settings.list("images").map(Self.image), in: "images")
    replace(settings.list("replicas").map(Self.replicas), in: "replicas")

    var merged: [ByteString] = ["commonAnnotations"]
    if settings["labelWithoutSelector"] != true {
      merged.append("commonLabels")
    } else if let pairs = settings["commonLabels"] {
      let entry = Value.emptyObject.with("pairs", pairs)
      append([entry.with("includeTemplates", settings["labelIncludeTemplates"])], to: "labels")
    }
    for field in merged {
      for member in settings[field]?.object?.members ?? [] {
        content = content.with(path: [field, member.name], member.value)
      }
    }

    var result = kustomization
    result.content = content
    return result
  }

  /// Argo CD also accepts a count as a string, but kustomize does not.
  private static func replicas(_ entry: Value) -> Value {
    guard let count = Int64(entry.string("count")) else { return entry }
    return entry.with("count", .integer(count))
  }

  /// Converts Argo CD's `[OLD=]NAME[:TAG][@DIGEST]` to an entry of a kustomization.
  private static func image(_ entry: Value) -> Value {
    guard let text = entry.string else { return entry }
    let sides = text.split { $0 == "=" }
    let pinned = sides.last?.split { $0 == "@" } ?? []
    guard var name = pinned.first else { return entry }
    var result = Value.emptyObject.with(
      "digest", pinned.dropFirst().first.map { .string(ByteString($0)) })
    if let colon = name.lastIndex(of: ":"), !name[colon...].contains(where: { $0 == "/" }) {
      result = result.with("newTag", .string(ByteString(name[colon...].dropFirst())))
      name = name[..<colon]
    }
    return result.with("name", .string(ByteString(sides.count > 1 ? sides[0] : name)))
      .with("newName", .string(ByteString(name)))
  }

  /// Adds the metadata that the tool sets when it applies an object.
  func completed(_ object: Value) -> Value {
    guard object["metadata"]?.object != nil else { return object }
    var object = object
    if Value.isMissing(object[path: "metadata", "namespace"]), let defaultNamespace {
      object = object.with(path: ["metadata", "namespace"], defaultNamespace)
    }
    for field: ByteString in ["labels", "annotations"] {
      let own = object[path: "metadata", field] ?? .null
      // A field of the wrong type stays, so that validation reports it.
      guard own.isNull || own.object != nil else { continue }
      for member in spec[path: "commonMetadata", field]?.object?.members ?? [] {
        object = object.with(path: ["metadata", field, member.name], member.value)
      }
    }
    return object
  }
}

extension Sync {
  /// Stands for an Application as a whole, without one of its sources.
  init(application: RenderedObject) { self.init(object: application, isFlux: false, spec: .null) }
}
