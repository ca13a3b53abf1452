/// The limits of encryption at rest. They are kube-apiserver's, except for the cache size and the retry interval.
public enum EncryptionLimits {
  /// The maximum size of a KMS key ID, and of an encrypted seed. With a larger one, the plugin
  /// counts as down.
  public static let kmsFieldBytes = 1_024
  /// The maximum total size of the annotations that a KMS plugin adds to a seed. With more, the
  /// plugin counts as down.
  public static let kmsAnnotationBytes = 32_768
  /// The maximum number of cached seeds of one KMS provider. At the limit, the oldest is evicted.
  public static let kmsSeeds = 4_096
  /// How long a decrypted seed is cached. The plugin then decrypts it again. No seed expires during
  /// an outage.
  public static let kmsSeedSeconds = 86_400
  /// The interval between status requests to a healthy KMS plugin.
  public static let kmsStatusSeconds = 60
  /// The time after a failure until a plugin's status is requested again, and failed seeds are retried.
  public static let kmsRetrySeconds = 2
  /// How long writes continue after the last healthy status. Writes that need the plugin then get
  /// 503.
  public static let kmsWriteSeconds = 180
}
