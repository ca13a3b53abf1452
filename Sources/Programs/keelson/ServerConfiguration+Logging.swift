internal import KeelsonHTTPServer
internal import Logging

extension ServerConfiguration {
  /// Logs the connections that are closed for a limit, and at the debug level all connections.
  mutating func logConnections(to logger: Logger) {
    onConnectionProblem = { problem in
      logger.warning("a connection was closed", metadata: ["reason": "\(problem)"])
    }
    guard logger.logLevel <= .debug else { return }
    onConnectionEvent = { client, event in
      switch event {
      case .opened: logger.debug("a client has connected", metadata: ["client": "\(client)"])
      case .closed(let reason):
        logger.debug(
          "a client's connection was closed",
          metadata: ["client": "\(client)", "reason": "\(reason)"])
      }
    }
  }
}
