internal import ArgumentParser
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

struct ApplySetStatus: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status",
    abstract: "Shows a set's version, and each member's readiness and drift.",
    usage: "\(Invocation.kube) applyset status [options] [<name>]",
    discussion: """
      For each drift, it names the field and who has changed it. Without a name, it shows one line \
      for each set of the namespace, or with -A for each set that you may list.
      """,
    examples: [
      "\(Invocation.kube) applyset status shop -o json",
      "\(Invocation.kube) applyset status -A --exit-code",
    ])

  @OptionGroup var applySet: ApplySetName

  @Flag(help: "Exit with 1 if an object has drifted, and with 2 after an error.")
  var exitCode = false

  @OptionGroup var options: ApplySetOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let name = applySet.words.isEmpty ? nil : try applySet.name(for: "applyset status")
    let source = try await options.open(global)
    let sets: [Value]
    var unread = 0
    if let name {
      sets = [try await show(name, in: source)]
    } else {
      let listing = try await options.listing(in: source)
      unread = Int(listing.number("unreadable"))
      sets = try await showAll(listing.list("items"), in: source)
    }

    unread += sets.count { $0["error"] != nil }
    if unread > 0 { throw Failure(.error, "\(counted(unread, "apply set")) could not be read") }
    guard exitCode else { return }
    // A misspelt namespace must not pass the check.
    if sets.isEmpty { throw Failure(.error, "no apply set was checked; -n or -A selects others") }
    let drifts = sets.flatMap { $0.list("members") }.map { $0.string("drift") }
    if drifts.contains("changed") || drifts.contains("missing") { throw CheckFailed() }
    if drifts.contains("unknown") { throw Failure(.error, "the drift of some objects is unknown") }
  }

  /// Returns a set with its `members` and `versions`.
  private func status(_ query: ObjectSource.Query, in source: any ObjectSource) async throws
    -> Value
  {
    let report = try await source.report(query.merging(["view": "status"]) { $1 })
    return (report["set"] ?? .emptyObject).with("members", report["members"])
      .with("versions", report["versions"])
  }

  // MARK: One set

  private func show(_ name: String, in source: any ObjectSource) async throws -> Value {
    var set = try await status(options.query(for: name, in: source), in: source)
    set = set.with("members", .array(await source.namingAuthors(in: set.list("members"))))
    if options.output != nil {
      ApplySetOptions.print(json: set)
      return set
    }

    ApplySetOptions.print(sets: [set])
    if set.string("name") == ApplySet.ofFolder.name,
      set.string("namespace") == ApplySet.ofFolder.parent.namespace
    {
      let folder = set.string("folder", or: "unknown; a member tells it through the Kubernetes API")
      Output.write("\nFolder: \(TerminalText.printable(folder))\n")
    }
    if let hooks = set[path: "hooks", "message"]?.string {
      Output.write("\nHooks: \(TerminalText.printable(hooks))\n")
    }

    let rows = set.list("members").map { member -> [ByteString] in
      let readiness = [member["readiness"], member["reason"]].compactMap { $0?.string }
      return [
        member.string("namespace", or: "-"), member.string("title"), member.string("drift"),
        readiness.joined(separator: ": "),
      ]
    }
    Output.write("\n")
    Self.print(["NAMESPACE", "MEMBER", "DRIFT", "READINESS"], rows)
    Self.printFields(of: set.list("members"))
    return set
  }

  private static func printFields(of members: [Value]) {
    let rows = members.flatMap { member in
      member.list("fields").map { field -> [ByteString] in
        let manager = field["manager"]?.string
        let user = field["user"]?.string.map { user in user + (manager.map { " (\($0))" } ?? "") }
        return [
          member.string("namespace", or: "-"), member.string("title"),
          field.string("field", or: "-"), field.string("change"), user ?? manager ?? "-",
          field.string("time", or: "-"),
        ]
      }
    }
    if rows.isEmpty { return }

    Output.write("\n")
    print(["NAMESPACE", "MEMBER", "FIELD", "CHANGE", "BY", "TIME"], rows)
  }

  // MARK: All sets

  /// A set that cannot be read gets an `error`, and does not hide the others.
  private func showAll(_ listed: [Value], in source: any ObjectSource) async throws -> [Value] {
    var sets: [Value] = []
    for set in listed {
      let query: ObjectSource.Query = [
        "applySet": String(set.string("name")), "namespace": String(set.string("namespace")),
      ]
      do { sets.append(try await status(query, in: source)) } catch {
        let message = Failure(error).message
        let place = TerminalText.printable("\(set.string("name")) in \(set.string("namespace"))")
        Output.writeError("\(place): \(message)\n")
        sets.append(set.with("error", .string(ByteString(message))))
      }
    }

    if options.output != nil {
      ApplySetOptions.print(json: .object(["items": .array(sets)]))
    } else if sets.isEmpty {
      Output.writeError("No apply sets found\n")
    } else {
      Self.print(
        ["NAMESPACE", "NAME", "VERSION", "OUTCOME", "DRIFT", "READINESS"], sets.map(Self.row))
    }
    return sets
  }

  private static func row(of set: Value) -> [ByteString] {
    // An object that is created only once may be absent.
    let members = set.list("members")
      .filter { $0["readiness"] != "absent" || $0["drift"] == "missing" }
    func tally(_ field: ByteString, _ states: [ByteString], otherwise: ByteString) -> ByteString {
      if set["error"] != nil { return "unknown" }
      let counts = states.compactMap { state -> ByteString? in
        let count = members.count { $0.string(field) == state }
        return count == 0 ? nil : "\(count) \(state)"
      }
      return counts.isEmpty ? otherwise : counts.joined(separator: ", ")
    }

    let version = ApplySetVersion(set)
    return [
      set.string("namespace"), set.string("name"), "\(version.number)",
      ApplySetOptions.outcome(of: set),
      tally("drift", ["changed", "missing", "unknown"], otherwise: "none"),
      tally("readiness", ["failed", "waiting", "absent", "unknown"], otherwise: "ready"),
    ]
  }

  private static func print(_ titles: [ByteString], _ rows: [[ByteString]]) {
    var table = TableText(titles)
    Output.write(table.lines(rows.map { $0.map(TerminalText.printable) }, withTitles: true))
  }
}
