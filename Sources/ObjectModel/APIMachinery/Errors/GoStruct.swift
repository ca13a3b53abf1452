public import KeelsonDocuments
public import KeelsonPrimitives

/// Formats values as kube-apiserver prints its internal structs in errors: with Go field names and all unset fields.
public enum GoStruct {
  /// The fields of a Go struct in declaration order, each with its zero value.
  public struct Structure: Sendable {
    fileprivate let fields: [(name: ByteString, absent: ByteString)]

    public init(_ text: ByteString) {
      fields = text.split(separator: " ").map { word in
        let parts = word.split(separator: "=")
        return (ByteString(parts[0]), parts.count > 1 ? ByteString(parts[1]) : "null")
      }
    }
  }

  public static func text(_ value: Value, as structure: Structure) -> ByteString {
    let members = structure.fields.map { name, absent in
      let value = value[jsonName(name)].map { ByteString(decoding: $0.goJSON) }
      return "\"\(name)\":\(value ?? absent)"
    }
    return "{\(members.joined(separator: ","))}"
  }

  /// Returns the JSON name of a Go field. A leading acronym is lowercased as a whole.
  private static func jsonName(_ name: ByteString) -> ByteString {
    let capitals = name.prefix(while: \.isASCIIUppercase).count
    let count = capitals > 1 && capitals < name.count ? capitals - 1 : capitals
    return name.prefix(count).lowercased() + name.dropFirst(count)
  }
}

extension GoStruct.Structure {
  public static let deploymentStrategy = Self("Type=\"\" RollingUpdate")
  public static let servicePort = Self(
    "Name=\"\" Protocol=\"\" AppProtocol Port=0 TargetPort=0 NodePort=0")
  public static let disruptionBudget = Self(
    "MinAvailable Selector MaxUnavailable UnhealthyPodEvictionPolicy")
  public static let securityContext = Self(
    "Capabilities Privileged SELinuxOptions WindowsOptions RunAsUser RunAsGroup RunAsNonRoot "
      + "ReadOnlyRootFilesystem AllowPrivilegeEscalation ProcMount SeccompProfile AppArmorProfile")
  public static let crdVersion = Self(
    "Name=\"\" Served=false Storage=false Deprecated=false DeprecationWarning Schema Subresources "
      + "AdditionalPrinterColumns SelectableFields")
  public static let validationRule = Self(
    "Rule=\"\" Message=\"\" MessageExpression=\"\" Reason FieldPath=\"\" OptionalOldSelf")
  public static let scopeRequirement = Self("ScopeName=\"\" Operator=\"\" Values")
  public static let roleReference = Self("APIGroup=\"\" Kind=\"\" Name=\"\"")
}
