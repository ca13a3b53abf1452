public import KeelsonPrimitives
internal import Synchronization

/// A member's current encryption keys, which a reload replaces.
public final class StorageEncryption: Sendable {
  /// The configuration file, if any.
  public let path: ByteString?
  /// The contents of the file at the start.
  public let initialText: Bytes
  private let current: Mutex<EncryptionKeys>
  private let problem = Mutex<ByteString?>(nil)
  private let hasProblem = Atomic<Bool>(false)
  private let changes = Atomic<Int>(0)

  /// Creates the state of a member without a configuration.
  public init() {
    (path, initialText) = (nil, [])
    current = Mutex(.none)
  }

  public init(path: ByteString) throws(EncryptionError) {
    let text = try EncryptionKeys.text(of: path)
    let keys = try EncryptionKeys(text, path: path)
    try keys.checkResources()
    current = Mutex(keys)
    (self.path, initialText) = (path, text)
  }

  /// The keys; nil without a configuration, which is cheap to find out.
  public var keys: EncryptionKeys? { path == nil ? nil : current.withLock { $0 } }

  /// A number that grows whenever more values may have become readable.
  public var generation: Int { changes.load(ordering: .acquiring) }

  /// Why this member's configuration does not fit the cluster's, if it does not. It must not serve or write objects then.
  public var mismatch: ByteString? {
    hasProblem.load(ordering: .acquiring) ? problem.withLock { $0 } : nil
  }

  public func setMismatch(_ reason: ByteString?) {
    problem.withLock { $0 = reason }
    hasProblem.store(reason != nil, ordering: .releasing)
  }

  public func replace(with keys: EncryptionKeys) {
    current.withLock { $0 = keys }
    changes.add(1, ordering: .releasing)
  }

  /// Polls the KMS plugins that are due. Blocks.
  public func refresh() { if keys?.refresh() == true { changes.add(1, ordering: .releasing) } }
}
