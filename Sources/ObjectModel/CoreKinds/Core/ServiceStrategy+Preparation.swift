internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Completes a Service's `spec` from the stored one, before anything is allocated. On create, `old` is empty.
extension ServiceStrategy {
  /// Defaults `ipFamilyPolicy` and `ipFamilies`. Without ClusterIPs, the defaults are those of a single-stack IPv4
  /// cluster, which the allocator corrects.
  func defaultRouting(_ spec: inout ServiceSpec, from old: ServiceSpec) {
    if spec.type == .externalName {
      // The policy has no effect here. An unknown one stays, so that validation rejects it.
      let policy = spec.internalTrafficPolicy
      if policy == .cluster || policy == .local { spec.internalTrafficPolicy = nil }
      return
    }
    // The endpoints of such a Service are managed by hand, and may be of any family.
    let isUnmanaged = spec.clusterIP == "None" && spec.selector.isEmpty
    if spec.ipFamilyPolicy == nil {
      spec.ipFamilyPolicy = old.ipFamilyPolicy ?? (isUnmanaged ? .requireDualStack : .singleStack)
    }
    let isSingle = spec.ipFamilyPolicy == .singleStack
    for field in [\ServiceSpec.clusterIPs, \.ipFamilies] where isSingle && spec[field] == old[field]
    {
      spec[keyPath: field] = ListView(old[keyPath: field].prefix(1))
    }
    var families = spec.ipFamilies
    // Validation rejects the removal of a family while the policy still asks for both.
    if !isSingle, !families.isEmpty, families.count < old.ipFamilies.count { return }
    for address in spec.clusterIPs.prefix(2).dropFirst(families.count) {
      guard let family = IPAddress(address)?.family, !families.contains(family) else { break }
      families.append(family)
    }
    if families.isEmpty { families = ["IPv4"] }
    if isUnmanaged, !isSingle, families.count == 1 {
      families.append(families[0] == "IPv4" ? "IPv6" : "IPv4")
    }
    spec.ipFamilies = families
  }

  /// Restores the ClusterIPs that an update omits. For clients that know only `clusterIP`, the list follows it.
  func keepClusterIPs(_ spec: inout ServiceSpec, from old: ServiceSpec) {
    let isKept = spec.type != .externalName
    if isKept, spec.clusterIP.isEmpty { spec.clusterIP = old.clusterIP }
    let isSame = spec.clusterIP == old.clusterIP
    if isKept || isSame, spec.clusterIPs.isEmpty { spec.clusterIPs = old.clusterIPs }
    if !isSame, spec.clusterIPs == old.clusterIPs {
      spec.clusterIPs = spec.clusterIP.isEmpty ? [] : [spec.clusterIP]
    }
  }

  /// Restores the NodePorts that an update omits. Ports are identified by name.
  func keepNodePorts(_ spec: inout ServiceSpec, from old: ServiceSpec) {
    if spec.healthCheckNodePort == 0, spec.hasHealthCheckPort, old.hasHealthCheckPort {
      spec.healthCheckNodePort = old.healthCheckNodePort
    }
    let areAllocated = [old, spec].allSatisfy {
      $0.type == .nodePort || $0.usesNodePorts && $0.allocateLoadBalancerNodePorts != false
    }
    guard areAllocated else { return }
    let requested = Set(spec.ports.map(\.nodePort))
    let former = Dictionary(old.ports.map { ($0.name, $0.nodePort) }) { $1 }
    spec.ports.updateEach { port in
      if port.nodePort == 0, let number = former[port.name], !requested.contains(number) {
        port.nodePort = number
      }
    }
  }

  /// Clears the fields that only the former type used, unless the update changes them.
  func dropFieldsOfFormerType(_ spec: inout ServiceSpec, from old: ServiceSpec) {
    let new = spec
    let uses: [(isUsed: (ServiceSpec) -> Bool, fields: [ServiceSpec.Field])] = [
      ({ $0.type != .externalName }, [\.clusterIP, \.clusterIPs]),
      ({ $0.type != .externalName }, [\.ipFamilies]),
      ({ $0.type != .externalName }, [\.ipFamilyPolicy]),
      ({ $0.type == .loadBalancer }, [\.allocateLoadBalancerNodePorts]),
      ({ $0.type == .loadBalancer }, [\.loadBalancerClass]),
      (\.hasHealthCheckPort, [\.healthCheckNodePort]),
      (\.isExternallyAccessible, [\.externalTrafficPolicy]),
    ]
    for (isUsed, fields) in uses
    where isUsed(old) && !isUsed(new) && fields.allSatisfy({ new[$0] == old[$0] }) {
      for field in fields { spec[field] = nil }
    }
    guard old.usesNodePorts, !new.usesNodePorts,
      Set(old.ports.map(\.nodePort) + [0]).isSuperset(of: new.ports.map(\.nodePort))
    else { return }
    spec.ports.updateEach { $0.nodePort = 0 }
  }
}
