import Foundation

/// The ways in which a cluster member can be unavailable.
public enum Absence: CaseIterable, Sendable {
  /// Its process was killed.
  case down
  /// Its process is paused: connections are accepted, but get no response.
  case paused
  /// It runs, but its packets are dropped.
  case cutOff

  /// The cases that this machine supports.
  public static let possible = allCases.filter { $0 != .cutOff || Network.isAvailable }

  /// Returns the network that the members need for this case; nil if they need none.
  public func network(count: Int) throws -> Network? {
    self == .cutOff ? try Network(count: count) : nil
  }

  /// Makes a member unavailable.
  /// - Parameter place: the member's index in the network.
  public func begin(_ process: ChildProcess?, at place: Int, of network: Network?) async throws {
    switch self {
    case .down:
      process?.kill()
      try await process?.wait(seconds: 30)
    case .paused: try await process?.pause()
    case .cutOff: try network?.cut(place)
    }
  }

  /// Makes the member available again.
  /// - Parameter start: starts a member that was killed.
  public func end(
    _ process: ChildProcess?, at place: Int, of network: Network?, start: () throws -> Void
  ) throws {
    switch self {
    case .down: try start()
    case .paused: process?.signal(SIGCONT)
    case .cutOff: try network?.mend(place)
    }
  }
}
