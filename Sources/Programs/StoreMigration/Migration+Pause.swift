internal import KeelsonClient
internal import KeelsonControllers
internal import KeelsonPrimitives

extension Migration {
  /// The TTL of the lease that pauses the destination's Kubernetes controllers, so that they resume if the command is
  /// killed.
  private static let pauseSeconds: Int64 = 10

  /// Runs `body` while the destination's controllers are paused.
  package func pausingControllers(_ body: () async throws -> Void) async throws {
    let lease = try await destination.grantLease(seconds: Self.pauseSeconds).lease
    let pause = Transaction().then(.put(PutRequest(ControllerPause.key, Bytes(), lease: lease)))
    do {
      try await destination.commit(pause)
    } catch {
      guard error.code == .permissionDenied else { throw error }
      progress.log(
        "if the destination serves the Kubernetes API, its controllers keep running: only root can pause them"
      )
      return try await body()
    }
    let destination = destination
    let renewal = Task { try await Migration.renew(pause, lease, on: destination) }
    var failure: (any Error)?
    do { try await body() } catch { failure = error }
    renewal.cancel()
    _ = await renewal.result
    _ = try? await destination.revokeLease(lease)
    if let failure { throw failure }
  }

  private static func renew(
    _ pause: Transaction, _ lease: LeaseID, on destination: StoreClient
  ) async throws {
    while !Task.isCancelled {
      do { for try await _ in destination.keepAlive(lease) {} } catch {}
      // Pause the controllers again after an outage of the destination, which the migration survives. The final
      // comparison detects anything that they wrote in between.
      try await Task.sleep(for: .milliseconds(500))
      _ = try? await destination.grantLease(seconds: Self.pauseSeconds, lease: lease)
      _ = try? await destination.commit(pause)
    }
  }
}
