/// kube-apiserver's limits for one version of a CRD. Exceeding one makes the CRD invalid.
public enum CRDLimits {
  /// The maximum number of `selectableFields`.
  public static let selectableFields = 8
  /// The maximum length of `deprecationWarning`.
  public static let deprecationWarningBytes = 256
}
