internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonEtcdAPI
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
public import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonSerialization
internal import KeelsonSnapshotFile
internal import KeelsonWriteAheadLog

/// A parser of untrusted or on-disk bytes, as a plain function that takes any bytes.
///
/// An entry returns for every input. A violation terminates the process.
public enum FuzzEntry: String, CaseIterable, Sendable {
  /// Frames from a client, HPACK and gRPC's messages included.
  case serverFrames = "server-frames"
  /// Frames from a server.
  case clientFrames = "client-frames"
  /// Compressed messages.
  case gzip
  /// The protobuf of requests that are decoded without message objects.
  case requests
  /// Bodies of the JSON gateway's requests.
  case gateway
  /// Commands as the log carries them.
  case commands
  /// Segments of the log.
  case logSegment = "log-segment"
  /// Snapshot files.
  case snapshot
  /// The damaged database and log of an etcd.
  case rescue
  /// Manifests, YAML and JSON.
  case yaml
  /// Frames of the peer protocol.
  case peerFrame = "peer-frame"
  /// Chunks of a Raft snapshot between members.
  case peerState = "peer-state"
  /// Objects as kube-apiserver stores them.
  case protobufObject = "protobuf-object"
  /// CEL rules of CRDs, and regular expressions.
  case expression

  /// Passes the bytes to the parser.
  public func run(_ bytes: Bytes) {
    switch self {
    case .serverFrames: fuzzHTTP2Server(bytes)
    case .clientFrames: fuzzHTTP2Client(bytes)
    case .gzip: fuzzGzip(bytes)
    case .requests: fuzzRequests(bytes)
    case .gateway: fuzzGatewayBody(bytes)
    case .commands: Self.runCommand(bytes)
    case .logSegment: fuzzLogSegment(bytes)
    case .snapshot: fuzzSnapshot(bytes)
    case .rescue: RescueSeeds.run(bytes)
    case .peerFrame: PeerSeeds.runFrame(bytes)
    case .peerState: PeerSeeds.runState(bytes)
    case .yaml: fuzzYAML(bytes)
    case .protobufObject: fuzzStoredObject(bytes)
    case .expression: fuzzExpression(bytes)
    }
  }

  /// Valid inputs, from which mutation starts; the same in every process.
  public var seeds: [Bytes] {
    switch self {
    case .serverFrames: FrameSeeds.server
    case .clientFrames: FrameSeeds.client
    case .gzip: GzipSeeds.all
    case .requests: RequestSeeds.all
    case .gateway: GatewaySeeds.all
    case .commands: CommandSeeds.all
    case .logSegment: LogSeeds.all
    case .snapshot: SnapshotSeeds.all
    case .peerFrame: PeerSeeds.frames
    case .peerState: PeerSeeds.states
    case .rescue: RescueSeeds.all
    case .yaml: ManifestSeeds.all
    case .protobufObject: ObjectSeeds.all
    case .expression: ExpressionSeeds.all
    }
  }

  /// An accepted command must round-trip through its encoding, because replicas compare what they applied.
  private static func runCommand(_ bytes: Bytes) {
    guard let command = try? Command.decode(bytes) else { return }
    let again = try? Command.decode(command.encoded())
    invariant(again == command, "a command does not survive its encoding: \(command)")
  }
}
