internal import APIMachinery
internal import Documents
internal import Encryption
internal import Glibc
internal import KeelsonClient
internal import KubernetesConnection
internal import Manifests
internal import ObjectClient
internal import ObjectPrinting
internal import Primitives
internal import Requests
internal import Serialization

/// Where manifests are planned: by this program, or by a member on behalf of a kubeconfig's user.
enum ApplyTarget {
  /// `root` is the key prefix of objects.
  case store(any WritableObjectStore, root: Bytes, user: String)
  case api(APIClient)

  /// The parameters of an `AtomicRequest`.
  typealias Query = [String: String]

  /// How often a request is sent while the member's queue is full, once a second.
  private static let attemptsMax = 10

  init(
    _ kube: KubeconfigOptions, _ encryption: EncryptionOptions, _ global: GlobalOptions
  ) throws {
    if let client = try kube.client() {
      self = .api(client)
      return
    }
    let store = try encryption.store(Session(global).client)
    let login = unsafe getpwuid(getuid()).map { unsafe String(cString: $0.pointee.pw_name) }
    self = .store(store, root: store.keys.prefix.root, user: "\(login ?? "\(getuid())") (etcd API)")
  }

  static func request(_ query: Query) throws(Failure) -> AtomicRequest {
    do throws(APIError) {
      return try AtomicRequest(query.map { .init(ByteString($0), ByteString($1)) })
    } catch {
      throw .badArguments(String(error.message))
    }
  }

  /// Applies files, and passes each object and error to `report`.
  func apply(
    _ files: [any ManifestFile], _ query: Query, concurrency: Int = 16, report: ApplyReport
  ) async throws -> (summary: ImportSummary, version: Int64?) {
    defer { report.finish() }
    var request = try Self.request(query)
    request.options.concurrency = concurrency
    let result: ApplyResult
    do {
      switch self {
      case .store(let store, _, _) where !request.isAtomic:
        var planner = ManifestImport(
          into: store, options: request.options, now: { WallClock.seconds },
          random: { SystemRandomNumberGenerator.number })
        let summary = try await planner.run(files) { report.take($0) }
        guard summary.objects > 0 else { throw Failure(.error, "the files hold no objects") }
        return (summary, nil)
      case .store(let store, let root, let user):
        request.applySet?.root = root
        result = try await AtomicApply(
          request, to: store, by: ByteString(user), now: { WallClock.seconds },
          random: { SystemRandomNumberGenerator.number }
        ).run(files)
      case .api(let client):
        let body =
          request.rollbackTo == nil ? AtomicRequest.body(of: try LoadedFile.all(files)) : []
        result = ApplyResult(try await Self.send("POST", query, body, to: client))
      }
    } catch { throw Self.failure(error) }
    report.take(result)
    return (result.summary, result.version)
  }

  /// Returns the versions of an apply set, oldest first.
  func versions(_ query: Query) async throws -> [ApplySetHistory.Version] {
    guard var set = try Self.request(query).applySet else { return [] }
    do {
      switch self {
      case .store(let store, let root, _):
        set.root = root
        return try await ApplySetHistory(of: set, in: store, for: DirectAdmission()).versions
      case .api(let client):
        return try await Self.send("GET", query, [], to: client).list("versions").map { .init($0) }
      }
    } catch { throw Self.failure(error) }
  }

  private static func send(
    _ method: String, _ query: Query, _ body: Bytes, to client: APIClient
  ) async throws -> Value {
    var query = query
    query["defaultNamespace"] = client.namespace
    var attempts = 0
    while true {
      let (status, response) = try await client.send(
        method, String(AtomicRequest.path), query: query.sorted(by: <).map { ($0, $1) },
        contentType: body.isEmpty ? nil : String(AtomicRequest.filesType), body: body)
      if response["summary"] != nil || response["versions"] != nil { return response }
      attempts += 1
      if status == 429, attempts < attemptsMax {
        try await Task.sleep(for: .seconds(1))
      } else if status == 404 {
        throw Failure(
          .error,
          "the server has no \(AtomicRequest.path): it is a kube-apiserver, or an earlier release")
      } else {
        throw APIError(status, "", response.string("message", or: "unexpected response \(status)"))
      }
    }
  }

  private static func failure(_ error: any Error) -> Failure {
    switch error {
    case let error as APIError: Failure(.error, TerminalText.printable(error.message))
    case let error as StoreFailure: Failure(.error, error.message)
    case let error as SourceError: Failure(.inputOutput, error.message)
    default: Failure(error)
    }
  }
}
