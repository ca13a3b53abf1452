// swift-tools-version: 6.2
import PackageDescription

// Warnings are errors only for the compiler in .swift-version. Another one may warn of code that is correct.
#if compiler(>=6.3.1) && compiler(<6.3.2)
  let warnings: [SwiftSetting] = [.treatAllWarnings(as: .error)]
#else
  let warnings: [SwiftSetting] = []
#endif

/// The settings of all our targets: the Swift 6 language mode, and the upcoming features that make dependencies and
/// isolation explicit.
let strict: [SwiftSetting] =
  [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
  ] + warnings

/// Shipped code also marks each use of an unsafe construct.
let shipped = strict + [.strictMemorySafety()]

/// For code that runs once per start or command, and leaves the heavy work to other modules. It
/// compiles about four times as fast. Without the second flag, the compiler would read the module
/// twice, to emit its interface early.
let unoptimized =
  shipped + [
    .unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"], .when(configuration: .release))
  ]

/// The quick build passes `-Onone` to every module, those of other packages included. These are
/// optimised nevertheless, because they gain most for the time that it takes.
let alwaysOptimized: Set = [
  "Primitives", "Environment", "Raft", "WriteAheadLog", "Engine", "MVCC", "ReplicaCore",
  "Documents",
  // Only tests need these.
  "Simulation", "ClientHistory", "keelson-simulator",
]

/// Which tests the quick build has. The Makefile sets the variable, and other builds have all tests.
enum QuickBuild: String {
  case quickTier = "quick-tier"
  case all
  case threads
}

let quickBuild = Context.environment["KEELSON_QUICK_BUILD"].flatMap(QuickBuild.init)

/// A frontend flag overrides the command line's `-Onone`, which a plain `-O` would not.
func optimization(_ path: String) -> [SwiftSetting] {
  quickBuild != nil && alwaysOptimized.contains(folder(path))
    ? [.unsafeFlags(["-Xfrontend", "-O"])] : []
}

/// A module of ours, by its folder below Sources.
func module(
  _ path: String, _ dependencies: [Target.Dependency] = [], settings: [SwiftSetting] = shipped
) -> Target {
  .target(
    name: name(path), dependencies: named(dependencies), path: "Sources/" + path,
    swiftSettings: settings + optimization(path))
}

/// A C target, by its folder below Sources.
func codeInC(_ path: String, _ dependencies: [Target.Dependency] = []) -> Target {
  .target(name: name(path), dependencies: named(dependencies), path: "Sources/" + path)
}

/// A system library, by the folder of its module map below Sources.
func systemLibrary(_ path: String, _ pkgConfig: String? = nil, package: String) -> Target {
  .systemLibrary(
    name: name(path), path: "Sources/" + path, pkgConfig: pkgConfig, providers: [.apt([package])])
}

/// A program, by its folder below Sources.
func program(
  _ path: String, _ dependencies: [Target.Dependency], settings: [SwiftSetting] = shipped
) -> Target {
  .executableTarget(
    name: name(path), dependencies: named(dependencies), path: "Sources/" + path,
    swiftSettings: settings + optimization(path))
}

/// The tests of a module, by its folder below Tests without the `Tests` at its end.
func tests(_ path: String, _ dependencies: [Target.Dependency] = [], exclude: [String] = [])
  -> Target
{
  .testTarget(
    name: folder(path) + "Tests", dependencies: named(dependencies + ["TestSupport"]),
    path: "Tests/" + path + "Tests",
    exclude: exclude, swiftSettings: strict)
}

/// A module that several test targets share, by its folder below Tests/Support.
func support(_ path: String, _ dependencies: [Target.Dependency] = []) -> Target {
  .target(
    name: name(path), dependencies: named(dependencies), path: "Tests/Support/" + path,
    swiftSettings: strict)
}

func folder(_ path: String) -> String { String(path.split(separator: "/").last!) }

/// Returns the name of the module in a folder: `Store/Raft` is `KeelsonRaft`. SwiftPM requires
/// names to be unique among all packages that a program depends on.
func name(_ path: String) -> String {
  let folder = folder(path)
  return folder.lowercased().contains("keelson") ? folder : "Keelson" + folder
}

/// Lets the lists below name our modules by their folders.
func named(_ dependencies: [Target.Dependency]) -> [Target.Dependency] {
  dependencies.map { dependency in
    guard case .byNameItem(let folder, _) = dependency else { return dependency }
    return .target(name: name(folder))
  }
}

let deque = Target.Dependency.product(name: "DequeModule", package: "swift-collections")
let heap = Target.Dependency.product(name: "HeapModule", package: "swift-collections")
let protobuf = Target.Dependency.product(name: "SwiftProtobuf", package: "swift-protobuf")
let nio: [Target.Dependency] = [
  .product(name: "NIOCore", package: "swift-nio"),
  .product(name: "NIOPosix", package: "swift-nio"),
]

let package = Package(
  name: "keelson",
  products: [
    .library(name: "KeelsonClient", targets: ["KeelsonClient"]),
    .library(name: "KeelsonClientService", targets: ["KeelsonClientService"]),
    .library(name: "KeelsonKubernetes", targets: ["KeelsonKubernetes"]),
    .executable(name: "keelson", targets: ["keelson"]),
    .executable(name: "keelsonctl", targets: ["keelsonctl"]),
  ],
  dependencies: [
    // Version ranges, so that packages that use the client library can resolve them with their other dependencies.
    .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
    .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
    // No traits: SwiftPM passes their flags in a varying order, which recompiles the library after every new build plan.
    .package(url: "https://github.com/apple/swift-protobuf", from: "1.39.0", traits: []),
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
    .package(url: "https://github.com/apple/swift-collections.git", from: "1.1.0"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    .package(url: "https://github.com/apple/swift-metrics", from: "2.13.0"),
    .package(url: "https://github.com/apple/swift-distributed-tracing", from: "1.7.3"),
    .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
  ],
  // Ordered by layer, lowest first. A module may import only the modules before it, which `Tests/House` checks.
  targets: [
    // C targets and system libraries.
    codeInC("C/CKeelsonBuildCommit"),
    codeInC("C/CKeelsonChecksum"),
    codeInC("C/CKeelsonFutex"),
    codeInC("C/CKeelsonPrefetch"),
    codeInC("C/CKeelsonSearch"),
    codeInC("C/CKeelsonConsole"),
    codeInC("C/CKeelsonWebPage"),
    systemLibrary("C/CKeelsonRocksDB", "rocksdb", package: "librocksdb-dev"),
    codeInC("C/CKeelsonRocksFlush", ["CKeelsonRocksDB"]),
    systemLibrary("C/CKeelsonOpenSSL", "libcrypto", package: "libssl-dev"),
    codeInC("C/CKeelsonOpenSSLSetup", ["CKeelsonOpenSSL"]),
    systemLibrary("C/CKeelsonSodium", "libsodium", package: "libsodium-dev"),
    systemLibrary("C/CKeelsonCrypt", package: "libcrypt-dev"),
    systemLibrary("C/CKeelsonResolver", package: "libc6-dev"),
    systemLibrary("C/CKeelsonYAML", "yaml-0.1", package: "libyaml-dev"),
    systemLibrary("C/CKeelsonNGHTTP2", "libnghttp2", package: "libnghttp2-dev"),
    systemLibrary("C/CKeelsonZlib", "zlib", package: "zlib1g-dev"),
    systemLibrary("C/CKeelsonISAL", "libisal", package: "libisal-dev"),
    systemLibrary("C/CKeelsonZstd", "libzstd", package: "libzstd-dev"),
    systemLibrary("C/CKeelsonExpat", "expat", package: "libexpat1-dev"),
    systemLibrary("C/CKeelsonLibarchive", package: "libarchive-dev"),

    // Base: utilities that every layer may use.
    module("Base/Primitives", ["CKeelsonChecksum", "CKeelsonSearch"]),
    module("Base/Memory"),
    module("Base/Descriptors", ["Primitives"]),
    module("Base/Environment", ["Primitives"]),
    module("Base/LinuxEnvironment", ["Descriptors", "Environment", "Primitives"]),
    module(
      "Base/Simulation",
      ["Primitives", "Environment", heap]),
    module("Base/ClientHistory", ["Primitives"]),
    module(
      "Base/Telemetry",
      ["Primitives", "Descriptors", .product(name: "Logging", package: "swift-log")]),

    // Store: the replicated store. All of it but SnapshotFile and Member is deterministic.
    module(
      "Store/Raft", ["Primitives", deque]),
    module("Store/WriteAheadLog", ["Primitives", "Environment"]),
    module("Store/Engine", ["Primitives", "CKeelsonRocksDB", "CKeelsonRocksFlush"]),
    module("Store/MVCC", ["Memory", "Primitives", "Engine", deque]),
    module("Store/Access", ["Primitives"]),
    module(
      "Store/ReplicaCore",
      [
        "Primitives", "Environment", "Raft", "WriteAheadLog", "MVCC", "Engine", "Access",
        deque, heap,
      ]),
    module(
      "Store/Storage",
      ["Primitives", "Environment", "Raft", "WriteAheadLog", "MVCC", "Engine", "ReplicaCore"]),
    module("Store/SnapshotFile", ["Primitives", "Descriptors", "CKeelsonOpenSSL"]),
    module(
      "Store/Member",
      [
        "Memory", "Primitives", "Environment", "LinuxEnvironment", "Engine", "MVCC", "Raft",
        "ReplicaCore", "Access", "WriteAheadLog", "Storage", "Telemetry", "SnapshotFile",
        "CKeelsonFutex", "Descriptors",
        deque,
      ]),

    // Security: ciphers, certificates and passwords.
    module("Security/Ciphers", ["Primitives", "CKeelsonOpenSSL", "CKeelsonSodium"]),
    module(
      "Security/Certificates",
      ["Primitives", "Descriptors", "CKeelsonOpenSSL", "CKeelsonOpenSSLSetup"]),
    module(
      "Security/Identity",
      [
        "Primitives", "Environment", "LinuxEnvironment", "Access", "Certificates", "CKeelsonCrypt",
        "Descriptors",
        "CKeelsonOpenSSL",
      ]),

    // ObjectModel: Kubernetes objects, their kinds and their stored form, without I/O.
    module("ObjectModel/Documents", ["CKeelsonYAML", "Primitives"]),
    // Its accessors are compiled, and optimised, in the modules that use them.
    module("ObjectModel/APITypes", ["Primitives", "Documents"], settings: unoptimized),
    module("ObjectModel/CEL", ["Primitives", "Documents"]),
    module(
      "ObjectModel/APIMachinery", ["Certificates", "Descriptors", "Primitives", "Documents", "CEL"]),
    module("ObjectModel/KindRules", ["APITypes", "Primitives", "Documents", "APIMachinery"]),
    module(
      "ObjectModel/CoreKinds",
      ["APITypes", "Primitives", "Documents", "APIMachinery", "CEL", "Certificates", "KindRules"]),
    module(
      "ObjectModel/WorkloadKinds",
      ["APIMachinery", "APITypes", "CEL", "Documents", "KindRules", "Primitives"]),
    module(
      "ObjectModel/ClusterKinds",
      ["APITypes", "Primitives", "Documents", "APIMachinery", "CEL", "Certificates", "KindRules"]),
    module(
      "ObjectModel/Kinds",
      [
        "APITypes", "Primitives", "Documents", "APIMachinery", "KindRules", "CoreKinds",
        "WorkloadKinds", "ClusterKinds",
      ]),
    module("ObjectModel/Serialization", ["Primitives", "Documents", "APIMachinery", "Kinds"]),

    // KubernetesRules: the behaviour of kube-apiserver and its controllers, without I/O.
    module(
      "KubernetesRules/Requests",
      ["Primitives", "Documents", "APIMachinery", "CEL", "Kinds", "Serialization"]),
    module(
      "KubernetesRules/FieldManager",
      ["Primitives", "Documents", "APIMachinery", "Kinds", "Serialization", "Requests"]),
    module(
      "KubernetesRules/Encoding",
      [
        "Primitives", "Documents", "APIMachinery", "Kinds", "Serialization", "Requests",
        "Certificates",
      ]),
    module(
      "KubernetesRules/Authentication",
      [
        "APIMachinery", "APITypes", "CEL", "Certificates", "Documents", "FieldManager", "Kinds",
        "Primitives", "Requests", "Serialization",
      ]),
    module(
      "KubernetesRules/Authorization",
      [
        "APIMachinery", "APITypes", "Authentication", "CEL", "Documents", "FieldManager", "Kinds",
        "Primitives", "Requests", "Serialization",
      ]),
    module(
      "KubernetesRules/Audit",
      ["APIMachinery", "APITypes", "Authorization", "Documents", "Kinds", "Primitives", "Requests"]),
    module(
      "KubernetesRules/Admission",
      [
        "APITypes", "Certificates", "Primitives", "Documents", "CEL", "APIMachinery", "Kinds",
        "Serialization",
        "Requests", "FieldManager", "Encoding", "Authorization",
      ]),
    module(
      "KubernetesRules/Registry",
      [
        "APITypes", "Primitives", "Documents", "APIMachinery", "Kinds", "Serialization", "Requests",
        "FieldManager", "Encoding", "Authorization", "Admission",
      ]),
    module(
      "KubernetesRules/Controllers",
      [
        "APIMachinery", "APITypes", "Admission", "Authentication", "Authorization", "Certificates",
        "Documents", "FieldManager", "Kinds", "Primitives", "Registry", "Requests", "Serialization",
        deque, heap,
      ]),

    // ObjectTools: manifests, recovery and the access review, without I/O.
    module(
      "ObjectTools/Dependencies", ["APIMachinery", "Documents", "Primitives", "Serialization"]),
    module(
      "ObjectTools/Authors", ["APIMachinery", "Dependencies", "Documents", "Kinds", "Primitives"]),
    module(
      "ObjectTools/StoredObjects",
      [
        "APIMachinery", "Admission", "Controllers", "Documents", "Kinds", "Primitives", "Registry",
        "Requests", "Serialization",
      ]),
    module(
      "ObjectTools/ObjectPrinting",
      ["APIMachinery", "Documents", "Kinds", "StoredObjects", "Primitives", "Serialization"]),
    module(
      "ObjectTools/Operations",
      [
        "APIMachinery", "Dependencies", "Documents", "Primitives", "Serialization", "StoredObjects",
      ]),
    module(
      "ObjectTools/ObjectRecovery",
      [
        "APIMachinery", "Admission", "Controllers", "Dependencies", "Documents", "FieldManager",
        "Kinds", "Operations", "StoredObjects", "ObjectPrinting", "Memory", "Primitives",
        "Registry", "Requests",
        "Serialization",
      ]),
    module(
      "ObjectTools/TakeoverPreflight",
      [
        "APIMachinery", "Certificates", "Documents", "Kinds", "Primitives", "Registry",
        "Serialization",
      ]),
    module(
      "ObjectTools/Manifests",
      [
        "APIMachinery", "Admission", "Authorization", "CEL", "Certificates", "Dependencies",
        "Documents", "FieldManager", "Kinds", "StoredObjects", "ObjectPrinting", "Primitives",
        "Registry", "Requests", "Serialization",
      ]),
    module(
      "ObjectTools/ObjectSources",
      [
        "APIMachinery", "Access", "Controllers", "Dependencies", "Documents", "Kinds", "Manifests",
        "StoredObjects", "ObjectPrinting", "Operations", "Primitives", "Registry", "Requests",
        "Serialization",
      ], settings: unoptimized),
    module(
      "ObjectTools/AccessReview",
      [
        "StoredObjects", "ObjectSources", "ObjectPrinting", "Primitives", "Access", "Documents",
        "APIMachinery", "Kinds",
        "Serialization", "Requests", "Authorization", "Manifests",
      ]),

    // Network: transports and protocol encodings, without API semantics.
    module("Network/ServiceRecords", ["CKeelsonResolver"]),
    module(
      "Network/HTTPTransport",
      nio + [
        "Primitives", "Certificates", "CKeelsonNGHTTP2", "CKeelsonZlib",
        .product(name: "NIOHTTP1", package: "swift-nio"),
        .product(name: "NIOTLS", package: "swift-nio"),
        .product(name: "NIOSSL", package: "swift-nio-ssl"),
      ]),
    module(
      "Network/HTTPServer",
      nio + [
        "CKeelsonISAL", "CKeelsonNGHTTP2", "Certificates", "HTTPTransport", "Memory", "Primitives",
        .product(name: "NIOHTTP1", package: "swift-nio"),
        .product(name: "NIOTLS", package: "swift-nio"),
        .product(name: "NIOWebSocket", package: "swift-nio"),
        .product(name: "NIOSSL", package: "swift-nio-ssl"),
      ]),
    module("Network/URLs", ["Primitives", "Documents", "HTTPTransport"]),
    .target(
      name: "KeelsonEtcdProtocol",
      dependencies: [protobuf],
      path: "Sources/Network/EtcdProtocol", exclude: ["proto"]),

    // Backups: their formats, and the jobs that write and check them.
    module(
      "Backups/Archive",
      [
        "Primitives", "Descriptors", "Environment", "LinuxEnvironment", "MVCC", "ReplicaCore",
        "Storage", "SnapshotFile", "Documents", "Member", "Ciphers", "CKeelsonZstd",
      ]),
    module(
      "Backups/Jobs",
      [
        "Primitives", "Descriptors", "Environment", "LinuxEnvironment", "MVCC", "ReplicaCore",
        "Storage", "Member", "SnapshotFile", "Telemetry", "Archive", deque,
      ]),
    module(
      "Backups/EtcdReplay",
      [
        "Primitives", "Environment", "LinuxEnvironment", "Access", "MVCC", "ReplicaCore", "Member",
        "SnapshotFile", "Identity", "EtcdProtocol",
        protobuf,
      ]),

    module(
      "Backups/EtcdRescue",
      [
        "APIMachinery", "Access", "Documents", "Engine", "EtcdReplay", "Kinds", "MVCC", "Member",
        "Primitives", "ReplicaCore", "Serialization", "SnapshotFile",
      ]),
    // Libraries: the products that other packages import.
    module(
      "Libraries/KeelsonClient",
      nio + [
        "Primitives", "Descriptors", "HTTPTransport", "EtcdProtocol",
        protobuf,
      ]),
    module(
      "Libraries/KeelsonClientService",
      [
        "KeelsonClient", .product(name: "Logging", package: "swift-log"),
        .product(name: "CoreMetrics", package: "swift-metrics"),
        .product(name: "Instrumentation", package: "swift-distributed-tracing"),
        .product(name: "Tracing", package: "swift-distributed-tracing"),
        .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
      ]),
    module(
      "Libraries/KubernetesConnection",
      [
        "Certificates", "Descriptors", "Documents", "HTTPTransport", "LinuxEnvironment",
        "Primitives", "URLs",
      ]),
    module(
      "Libraries/KeelsonKubernetes",
      [
        "APITypes", "Documents", "HTTPTransport", "KubernetesConnection", "LinuxEnvironment",
        "Primitives", "URLs",
      ]),

    // Adapters: access to files and other services, for servers and commands.
    module(
      "Adapters/Encryption",
      nio + [
        "APIMachinery", "Authentication", "CEL", "Ciphers", "Descriptors", "Documents",
        "HTTPTransport", "Primitives", "Serialization",
      ]),
    module(
      "Adapters/S3",
      [
        "Primitives", "Environment", "LinuxEnvironment", "Certificates", "Documents",
        "HTTPTransport", "Archive", "Ciphers", "CKeelsonOpenSSL", "CKeelsonExpat", "URLs",
      ]),
    module(
      "Adapters/SnapshotInput",
      [
        "Archive", "CKeelsonLibarchive", "CKeelsonZlib", "CKeelsonZstd", "Descriptors",
        "EtcdReplay", "LinuxEnvironment", "Member", "Primitives", "S3", "SnapshotFile", "Storage",
      ]),
    module(
      "Adapters/EtcdTakeover",
      [
        "Environment", "EtcdReplay", "Member", "Primitives", "ReplicaCore", "SnapshotFile",
        "Storage",
      ]),
    module(
      "Adapters/Replication",
      [
        "Archive", "Authentication", "Encryption", "Environment", "KeelsonClient",
        "LinuxEnvironment", "Member", "Primitives",
      ]),
    module("Adapters/ManifestFolders", ["Descriptors", "Documents", "Manifests", "Primitives"]),
    module(
      "Adapters/ManifestRepositories",
      [
        "APIMachinery", "CEL", "Descriptors", "Documents", "FieldManager", "Kinds",
        "LinuxEnvironment",
        "ManifestFolders", "Manifests", "Primitives", "Serialization",
      ]),
    module(
      "Adapters/Recovery",
      [
        "APIMachinery", "Archive", "Documents", "Encryption", "Environment", "LinuxEnvironment",
        "MVCC", "Member", "ObjectRecovery", "Memory", "Operations", "Primitives", "Serialization",
        "SnapshotFile", "StoredObjects",
      ]),
    module(
      "Adapters/Revocation",
      [
        "APIMachinery", "Access", "Archive", "Authentication", "Authorization", "Documents",
        "Encryption", "Environment", "Identity", "MVCC", "Member", "Primitives", "Recovery",
        "Registry", "ReplicaCore", "Serialization", "SnapshotFile", "StoredObjects",
      ], settings: unoptimized),
    module(
      "Adapters/SourceClients",
      [
        "APIMachinery", "Access", "Archive", "Authentication", "Authorization", "Documents",
        "Encryption", "Environment", "HTTPTransport", "KeelsonClient", "KubernetesConnection",
        "LinuxEnvironment", "Manifests", "Member", "ObjectPrinting", "ObjectSources", "Operations",
        "Primitives", "Recovery", "Registry", "ReplicaCore", "Serialization", "SnapshotFile",
        "StoredObjects", "URLs",
      ], settings: unoptimized),

    // Servers: the APIs that a member serves.
    module(
      "Servers/PeerTransport",
      nio + [
        "HTTPServer", "HTTPTransport", "Member", "Primitives", "Raft", "ReplicaCore", "Telemetry",
        deque,
      ]),
    module(
      "Servers/EtcdAPI",
      nio + [
        "Access", "CKeelsonWebPage", "Environment", "EtcdProtocol", "HTTPServer", "HTTPTransport",
        "Identity", "LinuxEnvironment", "MVCC", "Member", "Memory", "Primitives", "ReplicaCore",
        "SnapshotFile", "Telemetry", protobuf,
      ]),
    module(
      "Servers/Proxy",
      [
        "APIMachinery", "Audit", "Authentication", "Authorization", "Certificates", "Controllers",
        "Documents", "Encoding", "HTTPServer", "HTTPTransport", "Primitives", "Requests",
        "Serialization", "ServiceRecords",
      ]),
    module(
      "Servers/KubernetesRuntime",
      [
        "APIMachinery", "Access", "Controllers", "Encoding", "Encryption", "Environment",
        "LinuxEnvironment", "MVCC", "Member", "Memory", "Primitives", "Registry", "ReplicaCore",
        "Serialization", deque,
      ]),
    module(
      "Servers/AuthorObserver",
      [
        "APIMachinery", "Authors", "Dependencies", "Documents", "HTTPServer", "HTTPTransport",
        "KubernetesRuntime", "MVCC", "Memory", "Primitives", "Registry", "Serialization",
      ]),
    module(
      "Servers/KubernetesMetrics",
      [
        "APIMachinery", "Admission", "Environment", "HTTPServer", "HTTPTransport",
        "KubernetesRuntime", "LinuxEnvironment", "Member", "Primitives", "Requests", "Telemetry",
      ]),
    module(
      "Servers/KubernetesCaches",
      [
        "APIMachinery", "Admission", "Authentication", "Authorization", "Controllers", "Documents",
        "Encoding", "Environment", "HTTPServer", "HTTPTransport", "Kinds", "KubernetesRuntime",
        "LinuxEnvironment", "MVCC", "Member", "Primitives", "Registry", "ReplicaCore", "Requests",
        "Serialization", "StoredObjects", deque,
      ]),
    module(
      "Servers/KubernetesWebhooks",
      [
        "APIMachinery", "Admission", "Environment", "HTTPTransport", "KubernetesMetrics",
        "KubernetesRuntime", "LinuxEnvironment", "MVCC", "Member", "Memory", "Primitives",
        "Registry", "Requests", "Serialization", deque,
      ]),
    module(
      "Servers/KubernetesAuthentication",
      nio + [
        "APIMachinery", "Authentication", "Authorization", "Certificates", "Documents", "Encoding",
        "Encryption", "Environment", "HTTPServer", "HTTPTransport", "Identity", "KubernetesCaches",
        "KubernetesMetrics", "KubernetesRuntime", "LinuxEnvironment", "MVCC", "Member",
        "Primitives", "ReplicaCore", "Requests", "Serialization", "URLs",
      ]),
    module(
      "Servers/KubernetesAPI",
      [
        "APIMachinery", "Access", "Admission", "Archive", "Audit", "Authentication",
        "Authorization", "CKeelsonPrefetch", "Certificates", "Controllers", "Dependencies",
        "Documents", "Encoding", "Encryption", "Environment", "FieldManager", "HTTPServer",
        "HTTPTransport", "Identity", "Kinds", "KubernetesAuthentication", "KubernetesCaches",
        "KubernetesMetrics", "KubernetesRuntime", "KubernetesWebhooks", "LinuxEnvironment", "MVCC",
        "ManifestFolders", "Manifests", "Member", "StoredObjects", "ObjectPrinting",
        "ObjectRecovery", "Memory", "Operations", "Primitives", "Proxy", "Recovery", "Registry",
        "ReplicaCore", "Requests", "Revocation", "Serialization", "SnapshotFile", "Telemetry",
        deque,
      ]),
    module(
      "Servers/JobObjects",
      [
        "KubernetesRuntime", "Primitives", "Environment", "LinuxEnvironment", "MVCC", "Documents",
        "CEL", "APIMachinery", "Kinds", "Serialization", "Controllers", "Member", "Archive", "Jobs",
        "KubernetesAPI", "Manifests",
      ]),

    // Programs.
    module(
      "Programs/CommandRuntime",
      [
        "APIMachinery", "Descriptors", "Documents", "Environment", "KeelsonClient",
        "KubernetesConnection",
        "LinuxEnvironment", "Manifests", "ObjectPrinting", "Primitives", "Serialization",
        "StoredObjects",
      ], settings: unoptimized),
    program(
      "Programs/keelson",
      nio + [
        "APIMachinery", "Access", "Admission", "Archive", "Audit", "Authentication",
        "Authorization", "CKeelsonBuildCommit", "Certificates", "CommandRuntime", "Controllers",
        "Descriptors", "Documents", "Encryption", "Environment", "EtcdAPI", "HTTPServer",
        "HTTPTransport", "Identity", "JobObjects", "Jobs", "KeelsonClient", "Kinds",
        "KubernetesAPI",
        "KubernetesAuthentication", "KubernetesCaches", "KubernetesMetrics", "KubernetesRuntime",
        "KubernetesWebhooks",
        "LinuxEnvironment", "MVCC", "Member", "StoredObjects", "ObjectPrinting", "PeerTransport",
        "Memory", "Primitives", "Proxy", "Recovery", "Registry", "ReplicaCore", "Replication",
        "Requests",
        "S3",
        "Serialization", "ServiceRecords", "SnapshotFile", "SnapshotInput", "Storage", "Telemetry",
        "URLs", "EtcdTakeover", "AuthorObserver",
        deque,
        .product(name: "Logging", package: "swift-log"),
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ], settings: unoptimized),
    module(
      "Programs/StoreMigration",
      [
        "Authentication", "CommandRuntime", "Controllers", "KeelsonClient", "Primitives",
        "Replication",
      ], settings: unoptimized),
    module(
      "Programs/PodBootstrap",
      [
        "CommandRuntime", "Descriptors", "Documents", "Environment", "KeelsonClient",
        "KubernetesConnection", "LinuxEnvironment", "Primitives", "Storage",
      ], settings: unoptimized),
    module(
      "Programs/Diagnosis",
      [
        "Authorization", "CommandRuntime", "Documents", "Encryption", "KeelsonClient", "Kinds",
        "KubernetesConnection", "MVCC", "ObjectPrinting", "Primitives", "SourceClients",
        "StoredObjects",
      ], settings: unoptimized),
    module(
      "Programs/ObjectQueries",
      [
        "APIMachinery", "AccessReview", "Authentication", "Authorization", "Certificates",
        "CommandRuntime", "Descriptors", "Documents", "Encryption", "Environment", "Identity",
        "KeelsonClient", "LinuxEnvironment", "ManifestFolders", "Manifests", "ObjectPrinting",
        "ObjectSources", "Operations", "Primitives", "Requests", "Serialization", "SourceClients",
        "Storage", "StoredObjects",
      ], settings: unoptimized),
    module(
      "Programs/Console",
      [
        "APIMachinery", "AccessReview", "Authorization", "CKeelsonConsole", "Certificates",
        "CommandRuntime", "Documents", "Encryption", "HTTPServer", "HTTPTransport", "KeelsonClient",
        "KubernetesConnection", "Manifests", "ObjectPrinting", "ObjectQueries", "Operations",
        "Primitives", "Replication", "Requests", "Serialization", "SourceClients", "URLs",
      ], settings: unoptimized),
    module(
      "Programs/Credentials",
      [
        "APIMachinery", "AccessReview", "Archive", "Authentication", "Authorization",
        "Certificates", "CommandRuntime", "Descriptors", "Diagnosis", "Documents", "Encryption",
        "HTTPTransport", "Identity", "KeelsonClient", "KubernetesConnection", "Manifests",
        "ObjectPrinting", "ObjectQueries", "ObjectSources", "Primitives", "Recovery", "Registry",
        "Revocation", "Serialization", "SourceClients", "StoredObjects", "URLs",
      ], settings: unoptimized),
    module(
      "Programs/ClusterSetup",
      [
        "APIMachinery", "Authentication", "Certificates", "Ciphers", "CommandRuntime",
        "Credentials", "Descriptors", "Documents", "Environment", "Kinds", "KubernetesConnection",
        "LinuxEnvironment", "Primitives", "Serialization", "SourceClients", "Storage", "URLs",
      ], settings: unoptimized),
    module(
      "Programs/BackupTasks",
      [
        "Archive", "CommandRuntime", "Descriptors", "Documents", "Encryption", "Environment",
        "LinuxEnvironment", "MVCC", "Member", "ObjectPrinting", "Primitives", "Revocation",
        "Serialization", "SnapshotFile",
      ], settings: unoptimized),
    module(
      "Programs/Kubeadm",
      [
        "APIMachinery", "Archive", "Authors", "Certificates", "CommandRuntime", "Controllers",
        "Descriptors",
        "Documents", "Encryption", "Environment", "HTTPTransport", "KeelsonClient",
        "KubernetesConnection", "LinuxEnvironment", "Member", "PodBootstrap", "Primitives",
        "Recovery", "ReplicaCore", "S3", "Serialization", "SnapshotFile", "Storage",
        "StoredObjects",
      ], settings: unoptimized),
    program(
      "Programs/keelsonctl",
      [
        "APIMachinery", "AccessReview", "Archive", "Authentication", "Authorization", "BackupTasks",
        "Certificates", "ClusterSetup", "CommandRuntime", "Console", "Credentials", "Descriptors",
        "Diagnosis", "Documents", "Encryption", "Environment", "EtcdProtocol", "HTTPTransport",
        "Jobs", "KeelsonClient", "Kubeadm", "KubernetesConnection", "LinuxEnvironment", "MVCC",
        "ManifestFolders", "ManifestRepositories", "Manifests", "Member", "ObjectPrinting",
        "ObjectQueries", "ObjectSources", "PodBootstrap", "Operations", "Primitives", "Recovery",
        "ReplicaCore", "Replication", "Requests", "S3", "Serialization", "ServiceRecords",
        "SnapshotFile", "SnapshotInput", "SourceClients", "StoreMigration", "StoredObjects",
        "TakeoverPreflight", "URLs", "Admission", "Controllers", "Kinds", "EtcdRescue", protobuf,
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ], settings: unoptimized),
    program(
      "Programs/keelson-bench",
      nio + [
        "Certificates", "Descriptors", "EtcdProtocol", "HTTPServer", "HTTPTransport", "Primitives",
        .product(name: "NIOSSL", package: "swift-nio-ssl"), protobuf,
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ]),
    program(
      "Programs/keelson-simulator",
      [
        "Primitives", "Environment", "Simulation", "ClientHistory", "Raft", "WriteAheadLog",
        "Engine", "MVCC", "ReplicaCore", "Storage",
      ]),
    // `swift build` takes one product or target. This one lets it compile both shipped programs in one pass.
    module("Programs/ShippedPrograms", ["keelson", "keelsonctl"]),
    .executableTarget(
      name: "ClientExample", dependencies: ["KeelsonClient"], path: "examples/clients/swift",
      swiftSettings: shipped),
    .executableTarget(
      name: "ControllerExample", dependencies: ["KeelsonKubernetes"], path: "examples/controller",
      exclude: ["crd.yaml"], swiftSettings: shipped),

    // Tests.
    support("TestSupport"),
    support("KMSPluginMock", ["Ciphers", "HTTPServer", "HTTPTransport", "Primitives"]),
    tests("House/House"),
    tests(
      "Programs/KeelsonSimulator",
      [
        "ClientHistory", "Environment", "Primitives", "Raft", "ReplicaCore", "Storage",
        "keelson-simulator",
      ]),
    tests("Base/ClientHistory", ["ClientHistory", "Primitives"]),
    tests("Store/Access", ["Access", "Primitives"]),
    tests("ObjectModel/CEL", ["CEL", "Primitives", "Documents"]),
    tests("Security/Identity", ["Identity", "Access", "Environment", "Primitives", "Simulation"]),
    tests(
      "Store/Raft", ["Raft", "Primitives", "Simulation", "Environment"], exclude: ["Scenarios"]),
    tests(
      "Store/ReplicaCore",
      [
        "ReplicaCore", "WriteAheadLog", "MVCC", "Engine", "Simulation", "Environment", "Primitives",
        "Access", "Raft",
      ]),
    tests(
      "Store/Member",
      [
        "Access", "Engine", "Environment", "LinuxEnvironment", "MVCC", "Member", "Memory",
        "Primitives", "Raft", "ReplicaCore", "Simulation", "SnapshotFile", "Storage",
      ], exclude: ["Released"]),
    tests(
      "Backups/Jobs",
      [
        "Archive", "Descriptors", "Engine", "Environment", "Jobs", "MVCC", "Member", "Primitives",
        "ProcessHarness", "ReplicaCore", "SnapshotFile", "Telemetry",
      ]),
    tests(
      "Network/HTTPTransport",
      nio + [
        "HTTPServer", "HTTPTransport", "Memory", "Primitives",
        .product(name: "NIOEmbedded", package: "swift-nio"),
      ]),
    tests(
      "Servers/PeerTransport",
      [
        "HTTPServer", "HTTPTransport", "Member", "PeerTransport", "Primitives", "ProcessHarness",
        "Raft", "ReplicaCore", "Telemetry", "TestPeers",
      ]),
    tests("Base/Primitives", ["Primitives"]),
    tests("Base/Memory", ["Memory", "Primitives"]),
    tests("Base/Descriptors", ["Descriptors", "Primitives"]),
    tests("Base/Environment", ["Environment", "LinuxEnvironment", "Simulation"]),
    tests("Base/Simulation", ["Simulation", "Environment"]),
    tests(
      "Store/Storage",
      [
        "Storage", "ReplicaCore", "Raft", "WriteAheadLog", "MVCC", "Engine", "Simulation",
        "Environment", "Primitives",
      ]),
    tests(
      "Store/WriteAheadLog",
      ["WriteAheadLog", "Environment", "LinuxEnvironment", "Primitives", "Simulation"]),
    tests("Store/Engine", ["Engine", "Primitives"]),
    tests("Store/MVCC", ["MVCC", "Engine", "Memory", "Primitives"]),
    tests("Security/Certificates", ["Certificates", "Primitives"]),
    tests("Store/SnapshotFile", ["SnapshotFile", "Primitives", "TestPeers", "ProcessHarness"]),
    tests("Backups/EtcdRescue", ["EtcdRescue", "Primitives", "SnapshotFile"]),
    tests(
      "Backups/EtcdReplay",
      [
        "EtcdReplay", "EtcdProtocol", "ReplicaCore", "Access", "MVCC", "Primitives",
        protobuf,
      ]),
    tests(
      "Servers/EtcdAPI",
      [
        "Access", "EtcdAPI", "EtcdProtocol", "HTTPServer", "HTTPTransport", "Identity", "MVCC",
        "Member", "Memory", "Primitives", "ReplicaCore", "Simulation", "Telemetry", protobuf,
      ] + nio),
    tests(
      "Servers/KubernetesAPI",
      [
        "APIMachinery", "Access", "Admission", "Audit", "Authentication", "Authorization",
        "Certificates", "Controllers", "Documents", "Encoding", "Encryption", "Environment",
        "EtcdAPI", "EtcdProtocol", "FieldManager", "HTTPServer", "HTTPTransport", "Identity",
        "KubernetesAPI", "KubernetesAuthentication", "KubernetesCaches", "KubernetesMetrics",
        "KubernetesRuntime", "KubernetesWebhooks", "MVCC", "Member", "Memory", "Primitives",
        "ProcessHarness",
        "Raft", "Registry", "ReplicaCore", "Requests", "Serialization", "StoredObjects",
        "Telemetry", protobuf,
      ], exclude: ["Golden"]),
    tests(
      "Programs/CommandLogic",
      [
        "APIMachinery", "Archive", "Authentication", "BackupTasks", "Certificates", "ClusterSetup",
        "CommandRuntime", "Console", "Credentials", "Diagnosis", "Documents", "Encryption",
        "Environment", "EtcdProtocol", "HTTPTransport", "KeelsonClient", "Kubeadm",
        "KubernetesConnection", "Member", "ObjectQueries", "ObjectSources", "Primitives",
        "ProcessHarness", "Recovery", "Replication", "Revocation", "Serialization", "SnapshotFile",
        "SourceClients", "StoreMigration", "StoredObjects", protobuf,
      ]),
    tests("Network/ServiceRecords", ["ServiceRecords"]),
    tests(
      "Programs/Keelson",
      [
        "APIMachinery", "Admission", "Authentication", "Authorization", "Certificates", "Documents",
        "EtcdAPI", "HTTPServer", "HTTPTransport", "Jobs", "KubernetesAPI",
        "KubernetesAuthentication", "MVCC", "Member", "Primitives", "ProcessHarness", "Registry",
        "Archive", "ReplicaCore", "ServiceRecords", "Telemetry", "keelson",
        .product(name: "Logging", package: "swift-log"),
      ]),
    tests(
      "ObjectModel/APIMachinery",
      [
        "APIMachinery", "APITypes", "Admission", "Documents", "FieldManager", "Kinds",
        "StoredObjects", "ObjectPrinting", "Primitives", "Serialization",
      ]),
    tests(
      "ObjectTools/AccessReview",
      [
        "APIMachinery", "Access", "AccessReview", "Authorization", "Descriptors", "Documents",
        "Manifests", "ObjectSources", "Primitives",
      ],
      exclude: ["cases.yaml"]),
    tests(
      "ObjectTools/Manifests",
      [
        "APIMachinery", "Admission", "Authorization", "Documents", "FieldManager", "Kinds",
        "KubernetesRecordings", "Manifests", "StoredObjects", "ObjectPrinting", "ObjectSources",
        "Primitives", "Registry", "Requests", "Serialization",
      ],
      exclude: ["Broken"]),
    support(
      "KubernetesRecordings",
      ["Primitives", "TestSupport", "Documents", "APIMachinery", "Serialization"]),
    tests(
      "KubernetesRules/Registry",
      [
        "APIMachinery", "Admission", "Audit", "Authentication", "Authorization", "Certificates",
        "Controllers", "CoreKinds", "Dependencies", "Documents", "Encoding", "FieldManager",
        "Kinds", "KubernetesRecordings", "ObjectRecovery", "StoredObjects", "Operations",
        "Authors", "Primitives", "Registry", "Requests", "Serialization", "TakeoverPreflight",
      ]),
    support("TestPeers", ["ProcessHarness", "TestSupport"]),
    tests(
      "Libraries/KeelsonClient",
      nio + [
        "HTTPServer", "HTTPTransport", "KeelsonClient", "Primitives", "ProcessHarness", "TestPeers",
      ]),
    tests(
      "Libraries/KeelsonClientService",
      [
        "KeelsonClientService", "KeelsonClient", "ProcessHarness",
        .product(name: "Logging", package: "swift-log"),
        .product(name: "Metrics", package: "swift-metrics"),
        .product(name: "MetricsTestKit", package: "swift-metrics"),
        .product(name: "Tracing", package: "swift-distributed-tracing"),
        .product(name: "Instrumentation", package: "swift-distributed-tracing"),
        .product(name: "InMemoryTracing", package: "swift-distributed-tracing"),
        .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
        .product(name: "ServiceLifecycleTestKit", package: "swift-service-lifecycle"),
      ]),
    tests(
      "Programs/keelsonctl",
      [
        "keelsonctl", "KeelsonClient", "TestPeers", "ProcessHarness", "EtcdProtocol", "Primitives",
        "ServiceRecords", "PodBootstrap", "Member", "CommandRuntime", "HTTPTransport",
        "KubernetesConnection", "Serialization", "SourceClients",
        protobuf,
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ], exclude: ["Tables"]),
    tests(
      "Programs/keelson-bench",
      nio + [
        "keelson-bench", "EtcdProtocol", "Primitives", "Documents",
        protobuf, .product(name: "ArgumentParser", package: "swift-argument-parser"),
      ]),
    .target(
      name: "KeelsonFuzzEntries",
      dependencies: named([
        "CEL", "EtcdAPI", "EtcdProtocol", "Environment", "HTTPServer", "HTTPTransport", "MVCC",
        "PeerTransport",
        "Primitives", "Raft", "ReplicaCore", "Simulation", "SnapshotFile", "WriteAheadLog",
        "Documents", "EtcdRescue", "Serialization", protobuf,
      ]),
      path: "Fuzzing/FuzzEntries", swiftSettings: strict),
    tests("House/Fuzz", ["FuzzEntries", "Primitives", "keelsonctl"]),
    support(
      "ProcessHarness",
      nio + [
        "HTTPTransport", "EtcdProtocol", "Primitives", "TestSupport",
        .product(name: "NIOHTTP1", package: "swift-nio"),
        .product(name: "NIOSSL", package: "swift-nio-ssl"),
        protobuf,
      ]),
    tests(
      "System/Interop",
      ["ProcessHarness", "TestPeers", "HTTPTransport", "EtcdProtocol", "Primitives", protobuf]),
    tests(
      "System/Kubernetes",
      nio + [
        "APIMachinery", "Documents", "Encryption", "EtcdProtocol", "HTTPTransport", "KMSPluginMock",
        "KeelsonKubernetes", "KubernetesRecordings", "Primitives", "ProcessHarness",
        "Serialization", .product(name: "NIOHTTP1", package: "swift-nio"),
        .product(name: "NIOSSL", package: "swift-nio-ssl"), protobuf,
      ], exclude: ["Exchanges"]),
    tests(
      "System/Security",
      nio + [
        "ProcessHarness", "HTTPTransport", "EtcdProtocol", "Primitives", "PeerTransport", "Member",
        "ReplicaCore", "Raft", "Access", protobuf,
      ], exclude: ["Golden"]),
    tests(
      "System/Cluster",
      [
        "ClientHistory", "ProcessHarness", "TestPeers", "HTTPTransport", "EtcdProtocol",
        "Primitives", "KeelsonClient", protobuf,
      ]),
    tests("System/Deploy", ["ProcessHarness", "TestPeers", "HTTPTransport"]),
    tests(
      "System/Backup", ["ProcessHarness", "KeelsonClient", "Primitives", "HTTPTransport"],
      exclude: ["Released"]),
    tests(
      "Backups/Archive",
      [
        "Archive", "Primitives", "Environment", "ReplicaCore", "SnapshotFile", "Member",
        "Access", "MVCC", "ProcessHarness", "Storage",
      ],
      exclude: ["Released"]),
    tests(
      "Adapters/Encryption",
      [
        "Authentication", "Authorization", "Documents", "Encryption", "KMSPluginMock", "Primitives",
        "ProcessHarness",
      ]),
    tests(
      "Servers/Proxy",
      ["Authentication", "Authorization", "Certificates", "Documents", "Primitives", "Proxy"]),
    tests(
      "Adapters/EtcdTakeover",
      [
        "EtcdTakeover", "Environment", "MVCC", "Member", "Primitives", "ProcessHarness",
        "ReplicaCore", "Simulation", "SnapshotFile", "Storage",
      ]),
    tests(
      "Adapters/ManifestRepositories",
      [
        "APIMachinery", "Documents", "FieldManager", "ManifestFolders", "ManifestRepositories",
        "Manifests", "Primitives", "ProcessHarness",
      ]),
    tests("Adapters/SnapshotInput", ["Primitives", "SnapshotFile", "SnapshotInput"]),
    tests(
      "Adapters/Replication",
      ["EtcdProtocol", "Environment", "KeelsonClient", "Primitives", "Replication"]),
    tests("Adapters/S3", ["Archive", "HTTPTransport", "Primitives", "S3", "URLs"]),
    tests(
      "Servers/JobObjects", ["JobObjects", "Jobs", "Archive", "Documents", "Member", "Primitives"]),
    tests("System/Example", ["ProcessHarness"]),
    tests(
      "System/Crash",
      ["EtcdProtocol", "HTTPTransport", "Primitives", "ProcessHarness", protobuf]),
  ],
  swiftLanguageModes: [.v6],
  cxxLanguageStandard: .cxx17
)

// `swift build --build-tests` compiles every target, so a build declares only those that it needs.
switch quickBuild {
case .quickTier:
  package.targets.removeAll { $0.name.hasPrefix("keelson-bench") }
  for target in package.targets where target.path?.hasPrefix("Tests/System/") == true {
    if target.name != "ExampleTests" { target.exclude.append("ReleaseTier") }
  }
case .threads:
  package.targets.removeAll { target in
    target.isTest
      ? !["MemberTests", "ClusterTests"].contains(target.name)
      : ["keelson-bench", "keelson-simulator"].contains(target.name)
  }
case .all, nil: break
}

// libFuzzer brings its own main function, so this program exists only for `scripts/test/fuzz`.
if Context.environment["KEELSON_FUZZING"] != nil {
  package.targets.append(
    .executableTarget(
      name: "keelson-fuzz", dependencies: ["KeelsonFuzzEntries"], path: "Fuzzing/keelson-fuzz",
      swiftSettings: strict + [.unsafeFlags(["-parse-as-library"])]))
}
