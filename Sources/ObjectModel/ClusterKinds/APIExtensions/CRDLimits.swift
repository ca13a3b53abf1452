/// kube-apiserver's limits for one version of a CRD. Exceeding one makes the CRD invalid.
public enum CRDLimits {
  public static let selectableFields = 8
  public static let deprecationWarningBytes = 256
}
