package import KeelsonDocuments
package import KeelsonPrimitives

/// The CRDs of the group `keelson.dev`, and the ClusterRoles for them.
///
/// No object names a target or a key. Otherwise the right to create one would be the right to send every Secret anywhere.
package enum JobManifests {
  package static let group = "keelson.dev"
  /// The annotation with a digest of the manifest, by which a new release finds what to update.
  package static let digestAnnotation = "keelson.dev/manifest"

  package static let crds = [
    crd(
      "BackupSchedule", "backupschedules",
      "When full backups are taken, and which are kept. The one named default stands for the server's flags.",
      spec: """
        properties:
          schedule: {type: string, maxLength: 200, description: "Five cron fields, @daily or @every 6h. The default is that of the flags."}
          timeZone: {type: string, maxLength: 64, description: "An IANA name for the schedule, and for days and weeks. The default is UTC."}
          suspend: {type: boolean, description: "Takes no further backups. Changes are still archived."}
          drill: {type: boolean, description: "Whether a restore drill follows each backup. The default is that of the flags."}
          retention:
            type: object
            description: "A backup is kept if any rule keeps it, and always if there is no rule. The default is that of the flags."
            properties:
              count: {\(count), description: "Keeps this many backups, and all changes since the oldest of them."}
              maxAge: {\(duration), description: "Keeps every moment of this period, such as 14d."}
              hourly: {\(count), description: "Keeps the last backup of so many hours."}
              daily: {\(count), description: "Keeps the last backup of so many days."}
              weekly: {\(count), description: "Keeps the last backup of so many weeks."}
        """,
      status:
        "schedule lastBackup lastBackupTime:time nextBackupTime:time backups:integer conditions",
      columns: [
        ("Schedule", "string", ".status.schedule"), ("Suspend", "boolean", ".spec.suspend"),
        ("Backups", "integer", ".status.backups"), ("Last", "date", ".status.lastBackupTime"),
        ("Next", "string", ".status.nextBackupTime"), ("Status", "string", readyReason),
      ]),
    crd(
      "Backup", "backups",
      "A full backup in the target. Create one to take a backup now. Deleting the object does not delete the backup.",
      status:
        "phase message id timeline schedule key time:time revision:integer sizeBytes:integer conditions",
      columns: [
        ("Phase", "string", ".status.phase"), ("Revision", "integer", ".status.revision"),
        ("Bytes", "integer", ".status.sizeBytes"), ("Schedule", "string", ".status.schedule"),
        ("Taken", "date", ".status.time"), ("Message", "string", ".status.message"),
      ]),
    crd(
      "RestoreDrill", "restoredrills",
      "Restores the newest state from only the target and the key, and compares it with the store. Create one to run it now.",
      status:
        "phase message timeline backup replayedFrom startTime:time completionTime:time revision:integer keys:integer hash:integer conditions",
      columns: [
        ("Phase", "string", ".status.phase"), ("Revision", "integer", ".status.revision"),
        ("Keys", "integer", ".status.keys"),
        ("Completed", "date", ".status.completionTime"), ("Message", "string", ".status.message"),
      ]),
    crd(
      "CompactionPolicy", "compactionpolicies",
      "How much history the store keeps. It replaces --auto-compaction-retention, and must be named default.",
      spec: """
        properties:
          retention: {\(duration), description: "Keeps the versions of this period, such as 6h."}
          revisions: {type: integer, format: int64, minimum: 1, description: "Keeps this many revisions."}
          suspend: {type: boolean, description: "Stops compaction by age and count. The limit on the size of history stays."}
        x-kubernetes-validations:
          - {rule: "!(has(self.retention) && has(self.revisions))", message: "retention and revisions exclude each other"}
        """,
      status: "compactedRevision:integer historySince:time conditions",
      columns: [
        ("Retention", "string", ".spec.retention"), ("Revisions", "integer", ".spec.revisions"),
        ("Compacted", "integer", ".status.compactedRevision"),
        ("History", "date", ".status.historySince"),
        ("Status", "string", readyReason),
      ], rules: "[{rule: \"self.metadata.name == 'default'\", message: the name must be default}]"),
  ]

  /// Schedules and the compaction policy can delete data, so only the last role may change them.
  package static let roles = [
    role("viewer", writes: []), role("operator", writes: ["backups", "restoredrills"]),
    role("admin", writes: crds.map { $0.string("spec", "names", "plural") }),
  ]

  private static let count = "type: integer, minimum: 0, maximum: 1000000"
  private static let duration = "type: string, maxLength: 32, pattern: '^([0-9]{1,6}[dhms])+$'"
  private static let readyReason = ".status.conditions[?(@.type==\"Ready\")].reason"

  /// - Parameter status: the names of its fields, each with `:time` or `:integer` unless it is a string.
  private static func crd(
    _ kind: ByteString, _ plural: ByteString, _ description: ByteString, spec: ByteString = "{}",
    status: ByteString,
    columns: [(name: ByteString, type: ByteString, path: ByteString)], rules: ByteString? = nil
  ) -> Value {
    let schema = yaml("{type: object, properties: {metadata: {type: object}}}")
      .with("description", .string(description)).with("x-kubernetes-validations", rules.map(yaml))
      .with(
        path: ["properties", "spec"],
        yaml(spec).with("type", "object").with(
          "description",
          .string(spec == "{}" ? "There are no settings." : "The settings. All are optional."))
      )
      .with(path: ["properties", "status"], object(of: status))
    let columns = columns.map {
      Value.object([
        "name": .string($0.name), "type": .string($0.type), "jsonPath": .string($0.path),
      ])
    }
    let version = yaml("{name: v1, served: true, storage: true, subresources: {status: {}}}")
      .with("additionalPrinterColumns", .array(columns)).with(
        path: ["schema", "openAPIV3Schema"], schema)
    return stamped(
      yaml(
        """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: \(plural).\(group)}
        spec: {group: \(group), scope: Cluster, names: {kind: \(kind), plural: \(plural), categories: [keelson]}}
        """
      ).with(path: ["spec", "versions"], .array([version])))
  }

  private static func object(of fields: ByteString) -> Value {
    fields.split(separator: " ").reduce(yaml("{type: object, properties: {}}")) { schema, field in
      let parts = field.split(separator: ":").map(ByteString.init)
      let type =
        switch parts.last {
        case "time": yaml("{type: string, format: date-time}")
        case "integer": yaml("{type: integer, format: int64}")
        case "conditions":
          yaml("{type: array}").with(
            "items", object(of: "type status reason message lastTransitionTime:time"))
        default: yaml("{type: string}")
        }
      return schema.with(path: ["properties", parts[0]], type)
    }
  }

  private static func role(_ name: ByteString, writes: [ByteString]) -> Value {
    let write =
      "{apiGroups: [\(group)], resources: [\(writes.joined(separator: ", "))], verbs: [create, update, patch, delete]}"
    return stamped(
      yaml(
        """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRole
        metadata: {name: "keelson:backup-\(name)"}
        rules: [{apiGroups: [\(group)], resources: ["*"], verbs: [get, list, watch]}\(writes.isEmpty ? "" : ", " + write)]
        """))
  }

  private static func stamped(_ object: Value) -> Value {
    object.withMetadata {
      $0["annotations"] = .object([
        digestAnnotation: .string(ByteString(CRC32C.checksum(object.json), radix: 16))
      ])
    }
  }

  private static func yaml(_ text: ByteString) -> Value {
    do { return try OrderedValue(yaml: Bytes(text.utf8), limits: DocumentLimits()).value } catch {
      fatalError("a built-in manifest is invalid: \(error)")
    }
  }
}
