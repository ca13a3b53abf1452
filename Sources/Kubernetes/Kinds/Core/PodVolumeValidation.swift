internal import APIMachinery
internal import Documents

extension RuleChecker {
  mutating func checkDownwardFile(_ file: Value) {
    switch (file["fieldRef"], file["resourceFieldRef"]) {
    case (nil, nil): required("fieldRef", "one of fieldRef and resourceFieldRef is required")
    case (_?, _?): invalid("", file, "fieldRef and resourceFieldRef can not be specified together")
    case (nil, let reference?):
      if Value.isMissing(reference["containerName"]) { required("resourceFieldRef.containerName") }
      checkResourceReference(reference, at: "resourceFieldRef")
    default: break
    }
  }

  mutating func checkProjection(_ projection: Value) {
    let sources = (projection.object?.members ?? []).map(\.name)
    for source in sources.dropFirst() {
      forbidden(source, "may not specify more than 1 volume type")
    }
    if let seconds = projection[path: "serviceAccountToken", "expirationSeconds"]?.integerValue,
      seconds < 600
    {
      invalid(
        "serviceAccountToken.expirationSeconds", .integer(seconds),
        "may not specify a duration less than 10 minutes")
    }
  }
}
