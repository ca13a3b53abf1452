internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonPrimitives

/// Deterministic synthetic manifests: YAML as people and charts write it, averaging 1 KiB per document.
struct ManifestSet {
  let count: Int

  /// The documents start with the namespaces, followed by ConfigMaps, Deployments and Services in random order.
  static let namespaces = 50

  init(count: Int) { self.count = max(count, Self.namespaces + 1) }

  func forEach(_ body: (String) throws -> Void) rethrows {
    var writer = ManifestWriter()
    for number in 0..<Self.namespaces { try body(writer.namespace(number)) }
    for number in Self.namespaces..<count { try body(writer.object(number)) }
  }

  /// Writes the documents to a file, separated by `---`.
  /// - Returns: the size of the file.
  func write(to path: String) throws -> Int {
    let file = unsafe open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
    guard file >= 0 else { throw BenchError("cannot write \(path)") }
    defer { close(file) }
    var bytes = 0
    try forEach { document in
      let text = Bytes((document + "---\n").utf8)
      guard Descriptor.write(text, to: file) else { throw BenchError("cannot write \(path)") }
      bytes += text.count
    }
    return bytes
  }
}

private struct ManifestWriter {
  private var random = KeyOrder(seed: 7)

  private static let teams = ["checkout", "search", "billing", "media", "platform", "storefront"]
  private static let tiers = ["frontend", "backend", "cache", "worker"]
  private static let words = [
    "amber", "birch", "cedar", "delta", "ember", "fjord", "grove", "heron", "inlet", "jetty",
    "krill", "lagoon", "mirth", "north", "osier", "plume", "quartz", "ridge", "shoal", "tarn",
  ]

  private mutating func pick(_ words: [String]) -> String { words[random.next(below: words.count)] }

  /// Returns `count` random words.
  private mutating func text(_ count: Int) -> String {
    (0..<count).map { _ in pick(Self.words) }.joined(separator: " ")
  }

  mutating func namespace(_ number: Int) -> String {
    """
    apiVersion: v1
    kind: Namespace
    metadata:
      name: bench-\(number)
      labels:
        team: \(pick(Self.teams))
      annotations:
        bench.example/purpose: \(text(8))

    """
  }

  mutating func object(_ number: Int) -> String {
    switch random.next(below: 100) {
    case ..<40: configMap(number)
    case ..<70: deployment(number)
    default: service(number)
    }
  }

  /// Returns the `apiVersion`, `kind` and `metadata` of a manifest as YAML, ending with `metadata.annotations`.
  private mutating func head(
    _ apiVersion: String, _ kind: String, _ number: Int, words: Int = 10
  ) -> String {
    let name = "\(pick(Self.words))-\(number)"
    return """
      apiVersion: \(apiVersion)
      kind: \(kind)
      metadata:
        name: \(name)
        namespace: bench-\(random.next(below: ManifestSet.namespaces))
        labels:
          app.kubernetes.io/name: \(name)
          app.kubernetes.io/part-of: \(pick(Self.teams))
          app.kubernetes.io/managed-by: bench
          tier: \(pick(Self.tiers))
        annotations:
          bench.example/description: \(text(words))

      """
  }

  private mutating func configMap(_ number: Int) -> String {
    var text = head("v1", "ConfigMap", number)
    text += "data:\n  LOG_LEVEL: info\n  WORKERS: \"\(random.next(below: 16) + 1)\"\n"
    text += "  application.properties: |\n"
    for _ in 0..<15 {
      text += "    \(pick(Self.words)).\(pick(Self.words)).\(pick(Self.words))=\(self.text(4))\n"
    }
    return text
  }

  /// Returns a container as a list item, indented by `indent` spaces.
  private mutating func container(_ name: String, indent: Int) -> String {
    let lines = """
      - name: \(name)
        image: registry.example/\(pick(Self.teams))/\(name):1.\(random.next(below: 40)).0
        imagePullPolicy: IfNotPresent
        args: ["--listen=:8080", "--region=\(pick(Self.words))"]
        ports:
        - name: http
          containerPort: 8080
        env:
        - name: MODE
          value: \(pick(Self.words))
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        resources:
          requests:
            cpu: \(50 * (1 + random.next(below: 8)))m
            memory: \(64 * (1 + random.next(below: 8)))Mi
          limits:
            memory: 1Gi
        readinessProbe:
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 5
        volumeMounts:
        - name: config
          mountPath: /etc/\(name)
          readOnly: true
      """
    let space = String(repeating: " ", count: indent)
    return lines.split(separator: "\n").map { "\(space)\($0)\n" }.joined()
  }

  private mutating func deployment(_ number: Int) -> String {
    let app = "\(pick(Self.words))-\(number)"
    return head("apps/v1", "Deployment", number) + """
      spec:
        replicas: \(1 + random.next(below: 5))
        selector:
          matchLabels:
            app: \(app)
        strategy:
          rollingUpdate:
            maxSurge: 1
            maxUnavailable: 25%
        template:
          metadata:
            labels:
              app: \(app)
          spec:
            containers:

      """ + container(pick(Self.tiers), indent: 6) + """
              volumes:
              - name: config
                configMap:
                  name: \(app)-config

        """
  }

  private mutating func service(_ number: Int) -> String {
    head("v1", "Service", number, words: 16) + """
      spec:
        selector:
          app.kubernetes.io/name: \(pick(Self.words))
          tier: \(pick(Self.tiers))
        ports:
        - name: http
          port: 80
          targetPort: http
        - name: metrics
          port: 9090
          protocol: TCP
          targetPort: 9090

      """
  }
}
