public import Documents

/// Values as the API shows them where it speaks of its own structures: with Go's names, and with all that is not set.
public enum GoStruct {
  /// The fields of a structure in their order, each with what it has when it is not set.
  public struct Structure: Sendable {
    fileprivate let fields: [(name: String, absent: String)]

    public init(_ text: String) {
      fields = text.split(separator: " ").map { word in
        let parts = word.split(separator: "=")
        return (String(parts[0]), parts.count > 1 ? String(parts[1]) : "null")
      }
    }
  }

  /// The value of a structure as JSON.
  public static func text(_ value: Value, as structure: Structure) -> String {
    let members = structure.fields.map { name, absent in
      let value = value[jsonName(name)].map { String(decoding: $0.goJSON, as: UTF8.self) }
      return "\"\(name)\":\(value ?? absent)"
    }
    return "{\(members.joined(separator: ","))}"
  }

  /// JSON's name of a field: abbreviations in front are lower case as a whole.
  private static func jsonName(_ name: String) -> String {
    let capitals = name.prefix(while: \.isUppercase).count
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
