internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The settings of a Flux Kustomization, as of kustomize-controller 1.9.
///
/// Source: https://fluxcd.io/flux/components/kustomize/kustomizations.
struct FluxKustomization {
  struct PostBuild {
    let values: [Value.Object.Member]
    /// The ConfigMaps and Secrets that hold further variables.
    let sources: [ObjectName]
    /// Whether Flux substitutes even if it has no variable.
    let isForced: Bool
  }

  let path: ByteString
  let source: ObjectName
  let targetNamespace: ByteString
  let components: [ByteString]
  let postBuild: PostBuild
  /// The labels and the annotations that all its objects get, by the field of their metadata.
  let commonMetadata: [(field: ByteString, entries: [Value.Object.Member])]
  /// The Secret or ConfigMap that leads to another cluster; nil for the own one.
  let kubeConfig: ByteString?
  let decrypts: Bool
  /// Whether it is ready only when all its objects are.
  let waits: Bool
  let serviceAccount: ByteString
  /// The `readyExpr` of its dependencies, which decide whether they have to be ready.
  let readyExpressions: [ByteString]
  /// The CEL expressions that tell when its objects are ready.
  let healthExpressions: [(field: ByteString, source: ByteString)]
  /// The fields that may change its objects, and that are not evaluated.
  let unmodelled: [ByteString]

  private let namePrefix: ByteString
  private let nameSuffix: ByteString
  private let patches: [Value]
  private let images: [Value]
  private let buildMetadata: [Value]
  private let ignoresMissingComponents: Bool

  /// Returns nil for an object of another kind.
  init?(_ object: Value) {
    guard object.isOf(kind: "Kustomization", group: "kustomize.toolkit.fluxcd.io"),
      object["spec"] != nil
    else { return nil }
    let home = object.string("metadata", "namespace")
    var spec = Fields(object["spec"], at: "spec")
    // These say when Flux applies and deletes, and how it watches the result.
    spec.ignore(
      "interval", "retryInterval", "timeout", "suspend", "prune", "deletionPolicy", "force",
      "healthChecks", "ignore", "validation")

    path = spec.string("path")
    source = spec.nested("sourceRef") { reference in
      reference.ignore("apiVersion")
      let namespace = reference.string("namespace")
      return ObjectName(
        reference.string("kind"), reference.string("name"), in: namespace.isEmpty ? home : namespace
      )
    }

    targetNamespace = spec.string("targetNamespace")
    namePrefix = spec.string("namePrefix")
    nameSuffix = spec.string("nameSuffix")
    patches = spec.list("patches")
    images = spec.list("images")
    components = spec.strings("components")
    ignoresMissingComponents = spec.flag("ignoreMissingComponents")
    buildMetadata = spec.list("buildMetadata")

    postBuild = spec.nested("postBuild") { PostBuild(&$0, in: home) }
    commonMetadata = spec.nested("commonMetadata") { metadata in
      (["labels", "annotations"] as [ByteString]).map { (field: $0, entries: metadata.map($0)) }
    }
    kubeConfig = spec.read("kubeConfig") { config in
      config.isNull
        ? nil : config.string("secretRef", "name", or: config.string("configMapRef", "name"))
    }
    decrypts = spec.read("decryption", as: \.object) != nil
    waits = spec.flag("wait")
    serviceAccount = spec.string("serviceAccountName")
    readyExpressions = spec.each("dependsOn") { dependency in
      // `Reference` reads these.
      dependency.ignore("name", "namespace")
      return dependency.string("readyExpr")
    }
    healthExpressions = spec.each("healthCheckExprs") { check in
      check.ignore("apiVersion", "kind")
      return (["current", "inProgress", "failed"] as [ByteString]).map {
        (field: check.path + "." + $0, source: check.string($0))
      }
    }.joined().filter { !$0.source.isEmpty }
    unmodelled = spec.unread
  }

  /// Whether it has a patch that may change any object of some kind.
  var patchesByTarget: Bool { patches.contains { $0["target"] != nil } }

  /// Returns a kustomization as Flux rewrites it before the build.
  /// - Parameter exists: whether an entry names something.
  func edited(_ content: Value, exists: (ByteString) -> Bool) -> Value {
    var edits = KustomizationEdits(of: content)
    edits.convertScalarsToStrings()
    edits.set("namespace", to: targetNamespace)
    edits.set("namePrefix", to: namePrefix)
    edits.set("nameSuffix", to: nameSuffix)
    edits.append(patches, to: "patches")
    let present = components.filter { !ignoresMissingComponents || exists($0) }
    edits.append(present.map(Value.string), to: "components")

    for image in images {
      edits.update("images", named: image["name"]) { old in
        // An entry keeps its new name and its version, unless Flux has one.
        let hasVersion = !image.string("newTag", or: image.string("digest")).isEmpty
        let kept = hasVersion ? old?.with("newTag", nil).with("digest", nil) : old
        let changes = (image.object?.members ?? []).filter(\.value.isSet)
        return changes.reduce(kept ?? .emptyObject) { $0.with($1.name, $1.value) }
      }
    }

    let withMetadata = buildMetadata.isEmpty ? nil : Value.array(buildMetadata)
    // Flux builds a kustomization that has nothing, which kustomize alone refuses.
    return edits.content.with("buildMetadata", withMetadata ?? content["buildMetadata"])
      .with("resources", content["resources"].flatMap { $0.isNull ? nil : $0 } ?? .array([]))
  }
}

extension FluxKustomization.PostBuild {
  fileprivate init(_ fields: inout Fields, in namespace: ByteString) {
    values = fields.map("substitute")
    sources = fields.each("substituteFrom") { source in
      // `Reference` reads it. The variables of a missing source are unknown either way.
      source.ignore("optional")
      return ObjectName(source.string("kind"), source.string("name"), in: namespace)
    }
    isForced = fields.string("substituteStrategy") == "Always"
  }
}
