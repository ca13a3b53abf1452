internal import Documents
internal import Primitives

/// Completes a Service's `spec` from the stored one, before anything is allocated. On create, `old` is empty.
extension ServiceStrategy {
  /// Defaults `ipFamilyPolicy` and `ipFamilies`. Without ClusterIPs, the defaults are those of a single-stack IPv4
  /// cluster, which the allocator corrects.
  func defaultRouting(_ spec: inout Value.Object, from old: Value) {
    if spec["type"] == "ExternalName" {
      // The policy has no effect here. An unknown one stays, so that validation rejects it.
      let policy = spec["internalTrafficPolicy"]
      if policy == "Cluster" || policy == "Local" { spec["internalTrafficPolicy"] = nil }
      return
    }
    // The endpoints of such a Service are managed by hand, and may be of any family.
    let isUnmanaged = spec["clusterIP"] == "None" && spec["selector"] == nil
    if spec["ipFamilyPolicy"] == nil {
      spec["ipFamilyPolicy"] =
        old["ipFamilyPolicy"] ?? (isUnmanaged ? "RequireDualStack" : "SingleStack")
    }
    let isSingle = spec["ipFamilyPolicy"] == "SingleStack"
    for field in ["clusterIPs", "ipFamilies"] where isSingle && spec[field] == old[field] {
      spec[field] = old.list(field).first.map { .array([$0]) }
    }
    var families = spec["ipFamilies"]?.elements ?? []
    // Validation rejects the removal of a family while the policy still asks for both.
    if !isSingle, !families.isEmpty, families.count < old.list("ipFamilies").count { return }
    for address in (spec["clusterIPs"]?.elements ?? []).prefix(2).dropFirst(families.count) {
      guard let family = IPAddress(address.string ?? "")?.family, !families.contains(family) else {
        break
      }
      families.append(family)
    }
    if families.isEmpty { families = ["IPv4"] }
    if isUnmanaged, !isSingle, families.count == 1 {
      families.append(families[0] == "IPv4" ? "IPv6" : "IPv4")
    }
    spec["ipFamilies"] = .array(families)
  }

  /// Restores the ClusterIPs that an update omits. For clients that know only `clusterIP`, the list follows it.
  func keepClusterIPs(_ spec: inout Value.Object, from old: Value) {
    let isKept = spec["type"] != "ExternalName"
    if isKept, spec["clusterIP"] == nil { spec["clusterIP"] = old["clusterIP"] }
    let isSame = spec["clusterIP"] == old["clusterIP"]
    if isKept || isSame, spec["clusterIPs"] == nil { spec["clusterIPs"] = old["clusterIPs"] }
    if !isSame, spec["clusterIPs"] == old["clusterIPs"] {
      spec["clusterIPs"] = spec["clusterIP"].map { .array([$0]) }
    }
  }

  /// Restores the NodePorts that an update omits. Ports are identified by name.
  func keepNodePorts(_ spec: inout Value.Object, from old: Value) {
    if spec["healthCheckNodePort"] == nil, Value.object(spec).hasHealthCheckPort,
      old.hasHealthCheckPort
    {
      spec["healthCheckNodePort"] = old["healthCheckNodePort"]
    }
    let areAllocated = [old, .object(spec)].allSatisfy {
      $0["type"] == "NodePort" || $0.usesNodePorts && $0["allocateLoadBalancerNodePorts"] != false
    }
    guard areAllocated, let ports = spec["ports"]?.elements else { return }
    let requested = Set(ports.map { $0["nodePort"] })
    let former = Dictionary(old.list("ports").map { ($0["name"], $0["nodePort"]) }) { $1 }
    spec["ports"] = .array(
      ports.map { port in
        guard port["nodePort"] == nil, let number = former[port["name"]],
          !requested.contains(number)
        else { return port }
        return port.with("nodePort", number)
      })
  }

  /// Clears the fields that only the former type used, unless the update changes them.
  func dropFieldsOfFormerType(_ spec: inout Value.Object, from old: Value) {
    let new = Value.object(spec)
    let uses: [(isUsed: (Value) -> Bool, fields: [ByteString])] = [
      ({ $0["type"] != "ExternalName" }, ["clusterIP", "clusterIPs"]),
      ({ $0["type"] != "ExternalName" }, ["ipFamilies"]),
      ({ $0["type"] != "ExternalName" }, ["ipFamilyPolicy"]),
      ({ $0["type"] == "LoadBalancer" }, ["allocateLoadBalancerNodePorts"]),
      ({ $0["type"] == "LoadBalancer" }, ["loadBalancerClass"]),
      (\.hasHealthCheckPort, ["healthCheckNodePort"]),
      (\.isExternallyAccessible, ["externalTrafficPolicy"]),
    ]
    for (isUsed, fields) in uses
    where isUsed(old) && !isUsed(new) && fields.allSatisfy({ new[$0] == old[$0] }) {
      for field in fields { spec[field] = nil }
    }
    guard old.usesNodePorts, !new.usesNodePorts, let ports = new["ports"]?.elements,
      Set(old.list("ports").compactMap { $0["nodePort"] })
        .isSuperset(of: ports.compactMap { $0["nodePort"] })
    else { return }
    spec["ports"] = .array(ports.map { $0.with("nodePort", nil) })
  }
}
