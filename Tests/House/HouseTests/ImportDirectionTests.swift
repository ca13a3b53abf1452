import Foundation
import Testing

/// Checks that imports follow the layers in ARCHITECTURE.md.
@Suite("The direction of imports")
struct ImportDirectionTests {
  /// The folders below Sources, from the lowest. A module may import those of lower layers, and in its own layer those
  /// that Package.swift names before it.
  static let layers = [
    "C", "Base", "Store", "Security", "ObjectModel", "KubernetesRules", "ObjectTools", "Network",
    "Backups", "Libraries", "Adapters", "Servers", "Programs",
  ]

  /// The layers that work on Kubernetes objects without I/O. The rules below call them "Kubernetes".
  static let kubernetesLayers = ["ObjectModel", "KubernetesRules", "ObjectTools"]

  private static func group(of layer: String) -> String {
    kubernetesLayers.contains(layer) ? "Kubernetes" : layer
  }

  /// The modules that serve the Kubernetes API in a member.
  static let kubernetesServer = [
    "KubernetesAPI", "KubernetesAuthentication", "KubernetesCaches",
    "KubernetesMetrics", "KubernetesRuntime", "KubernetesWebhooks",
  ]

  /// The modules and layers that a module or layer must not import, although they are below it.
  static let forbidden: [String: Set<String>] = [
    "Raft": ["Environment", "WriteAheadLog", "Engine", "MVCC"],
    "WriteAheadLog": ["Raft", "Engine", "MVCC"],
    "Engine": ["Environment", "Raft"],
    "Access": ["Environment"],
    "CEL": ["Environment", "Descriptors"],
    "WorkloadKinds": ["CoreKinds"],
    "ClusterKinds": ["CoreKinds", "WorkloadKinds"],
    "MVCC": ["Raft", "WriteAheadLog", "Environment", "Telemetry", "Simulation"],
    "ReplicaCore": [
      "Telemetry", "HTTPTransport", "EtcdProtocol", "Kubernetes", "LinuxEnvironment",
    ],
    "Storage": ["Telemetry", "LinuxEnvironment", "Simulation", "SnapshotFile"],
    "Member": ["HTTPTransport", "EtcdProtocol", "Kubernetes", "KeelsonClient"],
    "Jobs": ["HTTPTransport", "EtcdProtocol", "Kubernetes", "KeelsonClient", "Engine", "Raft"],
    "PeerTransport": ["MVCC", "Engine", "WriteAheadLog", "EtcdProtocol", "Kubernetes"],
    "EtcdAPI": ["PeerTransport", "Engine", "WriteAheadLog", "Raft", "Kubernetes", "KeelsonClient"],
    "KubernetesAPI": ["EtcdAPI", "Engine", "WriteAheadLog", "Raft", "EtcdProtocol"],
    "Libraries": ["Store", "Backups", "Telemetry", "HTTPServer"],
    "Kubernetes": ["MVCC", "Engine", "Raft", "Member", "Environment", "LinuxEnvironment"],
    "HTTPTransport": ["MVCC", "Engine", "Raft", "Member", "EtcdProtocol", "Telemetry"],
    "HTTPServer": ["Store", "EtcdProtocol", "Telemetry"],
    "Simulation": ["CKeelsonRocksDB"],
  ]

  /// Each C library has one importer.
  static let cImporters: [String: Set<String>] = [
    "CKeelsonRocksDB": ["Engine"], "CKeelsonRocksFlush": ["Engine"],
    "CKeelsonNGHTTP2": ["HTTPTransport", "HTTPServer"],
    "CKeelsonZlib": ["HTTPTransport", "SnapshotInput"], "CKeelsonISAL": ["HTTPServer"],
    "CKeelsonOpenSSL": ["SnapshotFile", "Identity", "Certificates", "Ciphers", "S3"],
    "CKeelsonZstd": ["Archive", "SnapshotInput"],
    "CKeelsonSodium": ["Ciphers"], "CKeelsonLibarchive": ["SnapshotInput"],
    "CKeelsonExpat": ["S3"], "CKeelsonYAML": ["Documents"],
    "CKeelsonChecksum": ["Primitives"],
    "CKeelsonPrefetch": ["KubernetesAPI"],
    "CKeelsonFutex": ["Member"], "CKeelsonCrypt": ["Identity"],
    "CKeelsonResolver": ["ServiceRecords"],
    "CKeelsonWebPage": ["EtcdAPI"], "CKeelsonConsole": ["Console"],
    "CKeelsonBuildCommit": ["keelson"],
  ]

  /// Modules that must stay free of Foundation.
  static let core =
    [
      "Primitives", "Descriptors", "Environment", "LinuxEnvironment", "Raft", "WriteAheadLog",
      "Engine", "MVCC", "Memory",
      "Access", "Certificates", "Identity", "ReplicaCore", "Storage", "Simulation", "ClientHistory",
      "Member",
      "Telemetry", "SnapshotFile", "Jobs", "HTTPTransport", "HTTPServer", "PeerTransport",
      "EtcdAPI",
      "ServiceRecords",
    ] + kubernetesServer

  static let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appending(path: "../../..").standardized

  /// An import of a module below Sources.
  struct Import {
    var layer: String
    var module: String
    var file: String
    var imported: String
  }

  /// Every import, read from the files, so that transitive ones can't hide.
  static let imports = Result { try readImports() }

  /// Only the folders of the library products have the prefix of their modules.
  private static func folder(ofModule name: String) -> String {
    let isProduct = FileManager.default.fileExists(atPath: root.path + "/Sources/Libraries/" + name)
    return isProduct ? name : String(name.trimmingPrefix("Keelson"))
  }

  private static func readImports() throws -> [Import] {
    let sources = root.appendingPathComponent("Sources")
    var found: [Import] = []
    let files = FileManager.default.enumerator(at: sources, includingPropertiesForKeys: nil)
    for case let file as URL in files! where file.pathExtension == "swift" {
      let path = file.path.dropFirst(sources.path.count + 1)
      let folders = path.split(separator: "/").map(String.init)
      for line in try String(contentsOf: file, encoding: .utf8).split(separator: "\n") {
        let words = line.split(separator: " ").map(String.init)
        guard let position = words.firstIndex(of: "import"), position <= 2,
          words.count > position + 1,
          words[..<position].allSatisfy({
            ["public", "internal", "package", "private", "fileprivate"].contains($0)
              || $0.hasPrefix("@")
          })
        else { continue }
        let imported = folder(ofModule: words[position + 1])
        found.append(
          Import(layer: folders[0], module: folders[1], file: String(path), imported: imported))
      }
    }
    return found
  }

  /// Every module with its layer and its position in Package.swift.
  static func modules() throws -> [String: (layer: Int, position: Int)] {
    let package = try String(
      contentsOf: root.appendingPathComponent("Package.swift"), encoding: .utf8)
    let targets = try #require(package.firstRange(of: "\n  targets: ["))
    let list = package[targets.upperBound...]
    var modules: [String: (layer: Int, position: Int)] = [:]
    for (layer, folder) in layers.enumerated() {
      let path = root.appendingPathComponent("Sources/" + folder).path
      for module in try FileManager.default.contentsOfDirectory(atPath: path) {
        let mention = try #require(
          list.firstRange(of: "\(folder)/\(module)\""), "Package.swift does not name \(module)")
        let position = list.distance(from: list.startIndex, to: mention.lowerBound)
        modules[module] = (layer, position)
      }
    }
    return modules
  }

  @Test("dependencies point downwards only")
  func direction() throws {
    let folders = try FileManager.default.contentsOfDirectory(atPath: Self.root.path + "/Sources")
    #expect(Set(folders) == Set(Self.layers))
    let imports = try Self.imports.get()
    let modules = try Self.modules()
    #expect(imports.count { modules[$0.imported] != nil } > 1_000)
    for each in imports {
      guard let below = modules[each.imported] else { continue }
      let own = try #require(modules[each.module])
      #expect(below < own, "\(each.file) imports \(each.imported), which does not lie below it")
      let isServer = Self.kubernetesServer.contains(each.module)
      let group = isServer ? "KubernetesAPI" : Self.group(of: each.layer)
      let forbidden = Self.forbidden[each.module, default: []].union(Self.forbidden[group] ?? [])
      #expect(
        forbidden.isDisjoint(with: [each.imported, Self.group(of: Self.layers[below.layer])]),
        "\(each.file) imports \(each.imported), which its module must not know")
    }
  }

  @Test("the server knows nothing of Flux and Argo CD, not even through another module")
  func serverClosure() throws {
    let imports = Dictionary(grouping: try Self.imports.get(), by: \.module)
    var reached: Set = ["keelson"]
    var unvisited = ["keelson"]
    while let module = unvisited.popLast() {
      for each in imports[module] ?? [] {
        #expect(each.imported != "ManifestRepositories", "\(each.file) imports it")
        if reached.insert(each.imported).inserted {
          unvisited.append(each.imported)
        }
      }
    }
    #expect(reached.isSuperset(of: ["KubernetesAPI", "ManifestFolders"]))
  }

  @Test("each C library has one importer")
  func cLibraries() throws {
    for each in try Self.imports.get() {
      if let importers = Self.cImporters[each.imported] {
        #expect(importers.contains(each.module), "\(each.file) imports \(each.imported)")
      }
    }
  }

  @Test("the core does without Foundation")
  func foundation() throws {
    for each in try Self.imports.get()
    where Self.core.contains(each.module) || Self.kubernetesLayers.contains(each.layer) {
      #expect(
        each.imported != "Foundation" && each.imported != "FoundationEssentials",
        "\(each.file) imports \(each.imported)")
    }
  }
}
