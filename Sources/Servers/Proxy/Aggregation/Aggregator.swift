package import KeelsonAPIMachinery
package import KeelsonControllers
internal import KeelsonDocuments
package import KeelsonEncoding
package import KeelsonHTTPServer
package import KeelsonPrimitives
internal import KeelsonRequests
package import KeelsonSerialization
internal import Synchronization

/// Probes the extension API servers, and routes requests to them.
///
/// Each member probes for itself, in the background, so discovery never waits for an extension.
/// Methods may read the store, and so must not run on an event loop.
package final class Aggregator: ExtensionAPIs {
  private struct Entry {
    var service: APIService
    /// The result of the last probe; nil before the first.
    var availability: ExtensionAvailability?
    /// The results of the last successful probe.
    var resources: [Value]?
    var openAPIHash: ByteString?
    /// Nil while a probe is running.
    var nextProbe: ContinuousClock.Instant? = .now
  }

  private enum Sweep {
    case running
    case finished(ExtensionSweep, expiry: ContinuousClock.Instant)
  }

  private static let probeInterval = Duration.seconds(10)
  private static let retryInterval = Duration.seconds(2)
  private static let probeAttempts = 2...5
  /// How long the controller gets the same result, before a namespace is swept again.
  private static let sweepInterval = Duration.seconds(5)

  private let proxy: ReverseProxy
  private let services: @Sendable (_ mayBlock: Bool) throws(APIError) -> [APIService]
  private let view: @Sendable () throws(APIError) -> any StoreView
  private let entries = Mutex<[ByteString: Entry]>([:])
  /// By the UID of the namespace.
  private let sweeps = Mutex<[ByteString: Sweep]>([:])

  package init(
    _ proxy: ReverseProxy,
    services: @escaping @Sendable (_ mayBlock: Bool) throws(APIError) -> [APIService],
    view: @escaping @Sendable () throws(APIError) -> any StoreView
  ) {
    (self.proxy, self.services, self.view) = (proxy, services, view)
  }

  /// Returns the stored APIServices with what is known about them, except for those that `kinds` overrides.
  private func current(besides kinds: ResourceTable, mayBlock: Bool = true) throws(APIError)
    -> [Entry]
  {
    try services(mayBlock).filter { !Self.isLocal($0, in: kinds) }.map { service in
      let known = entries.withLock { $0[service.name] }
      var entry =
        known.flatMap { $0.service.spec == service.spec ? $0 : nil } ?? Entry(service: service)
      entry.service = service
      return entry
    }
  }

  private static func isLocal(_ service: APIService, in kinds: ResourceTable) -> Bool {
    ResourceTable.kubernetes.serves(group: service.group)
      || !kinds.served(group: service.group, version: service.version).isEmpty
  }

  // MARK: Requests

  /// - Parameter mayBlock: whether the store may be read. If it must be and may not, this throws.
  package func versions(besides kinds: ResourceTable, mayBlock: Bool = true) throws(APIError)
    -> [ExtensionVersion]
  {
    try current(besides: kinds, mayBlock: mayBlock).map { entry in
      var version = ExtensionVersion(apiServiceSpec: entry.service.spec)
      if entry.availability == .passed {
        (version.resources, version.openAPIHash) = (entry.resources, entry.openAPIHash)
      }
      return version
    }
  }

  /// Returns nil if no extension serves the group version.
  package func route(
    _ request: HTTPRequest, group: ByteString, version: ByteString, besides kinds: ResourceTable
  )
    throws(APIError) -> ProxyRoute?
  {
    guard
      let entry = try current(besides: kinds).first(where: {
        ($0.service.group, $0.service.version) == (group, version)
      })
    else { return nil }
    // The leader may know of a recovery before this member's next probe.
    guard entry.availability == .passed || entry.service.isReportedAvailable,
      let backend = try? backends(of: entry.service).randomElement()
    else { throw .serviceUnavailable("service unavailable") }
    return ProxyRoute(
      purpose: .extensionAPI, backend: backend, target: request.path + request.querySuffix)
  }

  private func backends(of service: APIService) throws(ExtensionAvailability) -> [Backend] {
    guard let view = try? view() else {
      throw .init("ServiceAccessError", "the store cannot be read")
    }
    if Self.isLocal(service, in: view.kinds) {
      throw .init("NotProxied", "the group is built in, or a CRD serves this version")
    }
    return try service.backends(in: view, atEndpoints: proxy.options.routesToEndpoints)
  }

  // MARK: Probes

  /// Starts the probes that are due, and those of changed APIServices. Call it about once a second.
  package func poll() {
    guard let services = try? services(true) else { return }
    entries.withLock { entries in
      let previous = exchange(&entries, with: [:])
      for service in services {
        var entry = previous[service.name] ?? Entry(service: service)
        if let due = entry.nextProbe, due <= .now || entry.service != service {
          if entry.service.spec != service.spec { entry = Entry(service: service) }
          (entry.service, entry.nextProbe) = (service, nil)
          Task { await probe(service) }
        }
        entries[service.name] = entry
      }
    }
  }

  private func probe(_ service: APIService) async {
    var availability = ExtensionAvailability.passed
    var found: ([Value]?, ByteString?)?
    do throws(ExtensionAvailability) {
      let (client, resources) = try await discover(service)
      found = (resources, await client.openAPIHash())
    } catch { availability = error }

    entries.withLock { [found, availability] entries in
      guard var entry = entries[service.name], entry.service.spec == service.spec else { return }
      entry.availability = availability
      if let found { (entry.resources, entry.openAPIHash) = found }
      entry.nextProbe = .now + (found == nil ? Self.retryInterval : Self.probeInterval)
      entries[service.name] = entry
    }
  }

  /// Returns a server that responds, and its resources.
  private func discover(_ service: APIService) async throws(ExtensionAvailability) -> (
    ExtensionClient, [Value]
  ) {
    let backends = try backends(of: service)
    var message = ""
    for attempt
      in 0..<min(max(backends.count, Self.probeAttempts.lowerBound), Self.probeAttempts.upperBound)
    {
      let client = ExtensionClient(
        service: service, backend: backends[attempt % backends.count], proxy: proxy)
      do throws(ExtensionClient.Failure) { return (client, try await client.resources()) } catch {
        message = error.message
      }
    }
    throw .init("FailedDiscoveryCheck", message)
  }

  package func availability(ofAPIService name: ByteString) -> ExtensionAvailability? {
    entries.withLock { $0[name]?.availability }
  }

  // MARK: Namespaces

  package func sweep(namespace: ByteString, uid: ByteString) -> ExtensionSweep? {
    guard let all = try? current(besides: view().kinds) else { return nil }
    // An extension that is known to store nothing, as a metrics API, holds no namespace while it is down.
    let services = all.filter { $0.resources?.contains(where: ExtensionClient.isSwept) ?? true }
      .map(\.service)
    if services.isEmpty { return ExtensionSweep() }

    return sweeps.withLock { sweeps in
      var running = 0
      let now = ContinuousClock.now
      for (other, sweep) in sweeps {
        switch sweep {
        case .running: running += 1
        case .finished(_, let expiry): if expiry < now { sweeps[other] = nil }
        }
      }
      if case .finished(let result, _)? = sweeps[uid] { return result }
      guard sweeps[uid] == nil, running < ProxyLimits.extensionSweeps else { return nil }

      sweeps[uid] = .running
      Task {
        let result = await deleteObjects(of: services, in: namespace, uid: uid)
        self.sweeps.withLock { $0[uid] = .finished(result, expiry: .now + Self.sweepInterval) }
      }
      return nil
    }
  }

  private func deleteObjects(of services: [APIService], in namespace: ByteString, uid: ByteString)
    async
    -> ExtensionSweep
  {
    var result = ExtensionSweep()
    for service in services {
      guard let (client, resources) = try? await discover(service) else {
        result.undiscovered.append("\(service.group)/\(service.version)")
        continue
      }
      for resource in resources.filter(ExtensionClient.isSwept) {
        do throws(ExtensionClient.Failure) {
          // Another leader may have removed the namespace meanwhile, and a user created it again.
          let record = try? view().record(
            ResourceType.namespaces.key(namespace: nil, name: namespace))
          guard record.flatMap({ ObjectMetadata($0.value) })?.uid == uid else {
            throw .init(message: "the namespace cannot be read")
          }
          let count = try await client.deleteAll(resource, in: namespace)
          if count > 0 { result.remaining["\(resource.string("name")).\(service.group)"] = count }
        } catch { result.failures.append(error.message) }
      }
    }
    return result
  }
}
