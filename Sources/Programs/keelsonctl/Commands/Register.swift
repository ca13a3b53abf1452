internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonPrimitives

struct Register: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "register",
    abstract: "Registers an instance of a service, while a command runs, or until you press"
      + " Ctrl-C.",
    usage: "keelsonctl register [options] <service> <address> [--] [exec-command arg1 arg2 ...]",
    discussion: """
      The key SERVICE/INSTANCE contains the address. It is deleted when this program exits, or \
      after --ttl seconds if the program dies.

      Without a command, the key is printed, and SIGINT or SIGTERM ends the registration.
      """,
    examples: ["keelsonctl register /services/web 10.0.0.1:8080 --instance web-1 -- ./web"])

  @Option(valueName: "name", help: "The name of the instance (default: its lease).")
  var instance: String?

  @Option(unit: .seconds, help: "The TTL of the registration's lease.")
  var ttl: Int64 = 10

  @Flag(help: "Replace an instance with the same name.")
  var replace = false

  @Argument(
    help: ArgumentHelp(
      "The service, the address of the instance, and a command to run.",
      valueName: "service> <address> <exec-command"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    guard words.count >= 2 else {
      throw Failure.badArguments("register takes a service, an address and an optional command")
    }
    let (service, address) = (ArgumentText.bytes(words[0]), ArgumentText.bytes(words[1]))
    let session = try Session.ofLines(global)
    let line = try await HeldLeaseSession(session.client, seconds: ttl)
    let name =
      instance.map(ArgumentText.bytes)
      ?? Bytes(String(UInt64(bitPattern: line.lease.rawValue), radix: 16).utf8)
    let registration: Registration
    do {
      registration = try await session.client.register(
        service, instance: name, value: address, lease: line.lease, replacing: replace)
    } catch {
      await line.close()
      throw error
    }
    let command = Array(words.dropFirst(2))
    if !command.isEmpty { return try await line.run(command) { await line.close() } }
    Output.write(registration.key + [UInt8(ascii: "\n")])
    switch await line.hold() {
    case .interrupted: await line.close()
    case .expired: throw Failure(.error, "the lease is gone, and the registration with it")
    }
  }
}

struct Discover: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "discover",
    abstract: "Prints the instances of a service, with their addresses.",
    usage: "keelsonctl discover [options] <service>",
    discussion: """
      With --watch, the command also prints each new instance, with + at the beginning of the \
      line, and each removed one, with -.
      """,
    examples: ["keelsonctl discover /services/web --watch"])

  @Flag(help: "Keep watching, and print added and removed instances.")
  var watch = false

  @Argument(help: ArgumentHelp("The service.", valueName: "service"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    try words.require(count: 1, or: "discover takes one service")
    let service = ArgumentText.bytes(words[0])
    let session = try Session.ofLines(global)
    guard watch else {
      for instance in try await session.client.instances(of: service).instances {
        Output.write(Self.line(instance))
      }
      return
    }
    var known: [ServiceView.Instance] = []
    for try await view in session.client.discover(service) {
      for instance in known where !view.instances.contains(instance) {
        Output.write(Bytes("- ".utf8) + Self.line(instance))
      }
      for instance in view.instances where !known.contains(instance) {
        Output.write(Bytes("+ ".utf8) + Self.line(instance))
      }
      known = view.instances
    }
  }

  private static func line(_ instance: ServiceView.Instance) -> Bytes {
    instance.name + [UInt8(ascii: " ")] + instance.value + [UInt8(ascii: "\n")]
  }
}
