import Foundation
import KeelsonTestSupport

/// The network of a test's members. Either all use the loopback address, or each has its own network namespace, whose
/// link can be cut.
public final class Network: Sendable {
  private let bridge: String
  private let spaces: [String]
  private let subnet: String
  /// The name prefix of the namespaces and links, unique on this machine.
  private let stem: String
  private static let counter = Counter(start: 0)

  /// Whether this process may create network namespaces.
  public static let isAvailable: Bool = (try? Network(count: 1)) != nil

  /// Creates a bridge, and attaches one namespace per member to it.
  public init(count: Int) throws {
    let serial = Int(Self.counter.next())
    let number = try Self.addBridge(from: Int(getpid()) + serial)
    bridge = Self.bridgeName(number)
    subnet = "10.214.\(number)"
    stem = "kb\(getpid())x\(serial)"
    spaces = (1...count).map { [stem] in "\(stem)n\($0)" }
    do {
      try Self.ip("addr", "add", "\(subnet).1/24", "dev", bridge)
      try Self.ip("link", "set", bridge, "up")
      for (place, space) in spaces.enumerated() {
        try Self.ip("netns", "add", space)
        try Self.ip(
          "link", "add", cable(place), "type", "veth", "peer", "name", "eth0", "netns", space)
        try Self.ip("link", "set", cable(place), "master", bridge, "up")
        try Self.ip("-n", space, "addr", "add", "\(host(place))/24", "dev", "eth0")
        try Self.ip("-n", space, "link", "set", "eth0", "up")
        try Self.ip("-n", space, "link", "set", "lo", "up")
      }
    } catch {
      remove()
      throw error
    }
  }

  deinit { remove() }

  private static func bridgeName(_ number: Int) -> String { "keelson\(number)" }

  /// Adds a bridge, and returns the number of its subnet. The name reserves the subnet against all other tests, because the
  /// kernel refuses a second link of that name.
  private static func addBridge(from start: Int) throws -> Int {
    var failures = 0
    for offset in 0..<250 {
      let number = 1 + (start + offset) % 250
      if if_nametoindex(bridgeName(number)) != 0 { continue }
      do {
        try ip("link", "add", bridgeName(number), "type", "bridge")
        return number
      } catch {
        // Another test may just have taken the name.
        failures += 1
        if failures == 5 { throw error }
      }
    }
    throw HarnessError("no subnet is free: delete the bridges that killed tests have left")
  }

  private func remove() {
    for space in spaces { try? Self.ip("netns", "del", space) }
    try? Self.ip("link", "del", bridge)
  }

  private func cable(_ place: Int) -> String { "\(stem)\(Array("abcdefghij")[place])" }

  /// The prefix of the members' addresses. The rest is the member's index, one digit.
  public var hosts: String { "\(subnet).1" }

  /// The address of a member.
  public func host(_ place: Int) -> String { "\(hosts)\(place)" }

  /// Returns the command prefix that runs a program in a member's namespace.
  public func wrapper(_ place: Int) -> [String] { [Self.program, "netns", "exec", spaces[place]] }

  /// Takes a member's link down, so that its packets are dropped silently.
  public func cut(_ place: Int) throws { try Self.ip("link", "set", cable(place), "down") }

  /// Brings a member's link up again.
  public func mend(_ place: Int) throws { try Self.ip("link", "set", cable(place), "up") }

  /// Drops the packets that a member sends to `others`, and only those. Clients still reach every member.
  public func dropPackets(from place: Int, to others: [Int]) throws {
    // No interface has this hardware address, so the sender sees no error.
    let entries = others.map {
      "neigh replace \(host($0)) lladdr 02:00:00:00:00:01 dev eth0 nud permanent\n"
    }
    try Self.ip(
      "-n", spaces[place], "-batch", "-",
      input: "neigh flush dev eth0 nud permanent\n" + entries.joined())
  }

  private static let program =
    ["/usr/sbin/ip", "/sbin/ip", "/usr/bin/ip"].first {
      FileManager.default.isExecutableFile(atPath: $0)
    } ?? "/sbin/ip"

  private static func ip(_ arguments: String..., input: String = "") throws {
    guard FileManager.default.isExecutableFile(atPath: program) else {
      throw HarnessError("there is no ip program")
    }
    let folder = try TemporaryDirectory()
    defer { withExtendedLifetime(folder) {} }
    let child = try ChildProcess(program, arguments, input: input, in: folder.path)
    let command = "ip " + arguments.joined(separator: " ")
    try blockUntil(command) { child.hasEnded }
    if child.exitCode != 0 { throw HarnessError("\(command) failed: \(child.errors)") }
  }
}
