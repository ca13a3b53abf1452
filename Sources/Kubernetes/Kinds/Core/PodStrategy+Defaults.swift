internal import Documents

extension PodStrategy {
  /// Defaults of Pods that pod templates do not get.
  static let podOnlyDefaults: DefaultValues = ["core.v1.PodSpec": ["enableServiceLinks": true]]

  var defaults: DefaultValues {
    [
      "core.v1.PodSpec": [
        "restartPolicy": "Always", "dnsPolicy": "ClusterFirst",
        "schedulerName": "default-scheduler",
        "securityContext": .emptyObject, "terminationGracePeriodSeconds": 30,
      ],
      "core.v1.Container core.v1.EphemeralContainer": [
        "terminationMessagePath": "/dev/termination-log", "terminationMessagePolicy": "File",
      ],
      "core.v1.ContainerPort": ["protocol": "TCP"],
      "core.v1.Probe": [
        "timeoutSeconds": 1, "periodSeconds": 10, "successThreshold": 1, "failureThreshold": 3,
      ],
      "core.v1.HTTPGetAction": ["path": "/", "scheme": "HTTP"],
      "core.v1.GRPCAction": ["service": ""],
      "core.v1.ObjectFieldSelector": ["apiVersion": "v1"],
      "core.v1.ResourceFieldSelector": ["divisor": "0"],
      "core.v1.ServiceAccountTokenProjection": ["expirationSeconds": 3600],
      "core.v1.SecretVolumeSource core.v1.ConfigMapVolumeSource core.v1.DownwardAPIVolumeSource core.v1.ProjectedVolumeSource":
        ["defaultMode": 420],
      "core.v1.ISCSIVolumeSource core.v1.ISCSIPersistentVolumeSource": [
        "iscsiInterface": "default"
      ],
      "core.v1.RBDVolumeSource core.v1.RBDPersistentVolumeSource": [
        "pool": "rbd", "user": "admin", "keyring": "/etc/ceph/keyring",
      ],
      "core.v1.ScaleIOVolumeSource core.v1.ScaleIOPersistentVolumeSource": [
        "fsType": "xfs", "storageMode": "ThinProvisioned",
      ],
    ]
  }

  var computedDefaults: DefaultFunctions {
    [
      "core.v1.Container": { container, _ in
        defaultPullPolicy(&container, "imagePullPolicy", "image")
        dropStopSignal(&container)
      },
      "core.v1.EphemeralContainer": { container, _ in
        defaultPullPolicy(&container, "imagePullPolicy", "image")
      },
      "core.v1.ImageVolumeSource": { image, _ in
        defaultPullPolicy(&image, "pullPolicy", "reference")
      },
      "core.v1.ResourceRequirements": { resources, root in
        if root == .pod { defaultRequestsToLimits(&resources) }
      },
      "core.v1.PodSpec": { pod, root in defaultPod(&pod, isPod: root == .pod) },
      "core.v1.Volume": { volume, _ in
        if volume.count == (volume["name"] == nil ? 0 : 1) { volume["emptyDir"] = .emptyObject }
      },
      "core.v1.PodStatus": { status, _ in
        // `podIP` is the first element of `podIPs`, and takes precedence if they differ.
        if let address = status["podIP"], status["podIPs"]?.elements?.first?["ip"] != address {
          status["podIPs"] = .array([.object(["ip": address])])
        }
      },
    ]
  }

  /// Defaults the pull policy: `Always` for an image with `latest` or no tag and no digest, otherwise `IfNotPresent`.
  private func defaultPullPolicy(
    _ object: inout Value.Object, _ field: String, _ imageField: String
  ) {
    guard object[field] == nil, let image = object[imageField]?.string else { return }
    object[field] = isPinned(image) ? "IfNotPresent" : "Always"
  }

  private func isPinned(_ image: String) -> Bool {
    var image = image
    return image.withUTF8 { bytes in
      if unsafe bytes.contains(UInt8(ascii: "@")) { return true }
      // The tag follows the first colon in the last path segment.
      var end = bytes.count
      while unsafe end > 0 && bytes[end - 1] == UInt8(ascii: "/") { end -= 1 }
      var start = end
      while unsafe start > 0 && bytes[start - 1] != UInt8(ascii: "/") { start -= 1 }
      while unsafe start < end && bytes[start] == UInt8(ascii: ":") { start += 1 }
      while unsafe start < end && bytes[start] != UInt8(ascii: ":") { start += 1 }
      return unsafe end - start > 1 && !bytes[(start + 1)..<end].elementsEqual("latest".utf8)
    }
  }

  private func defaultRequestsToLimits(_ resources: inout Value.Object) {
    guard let limits = resources["limits"]?.object else { return }
    var requests = resources["requests"]?.object ?? Value.Object()
    for limit in limits.members where requests[limit.name] == nil {
      requests[limit.name] = limit.value
    }
    resources["requests"] = .object(requests)
  }

  private func dropStopSignal(_ container: inout Value.Object) {
    guard case .object(var lifecycle)? = container["lifecycle"], lifecycle["stopSignal"] != nil
    else { return }
    lifecycle["stopSignal"] = nil
    container["lifecycle"] = lifecycle.isEmpty ? nil : .object(lifecycle)
  }

  private func defaultPod(_ pod: inout Value.Object, isPod: Bool) {
    // The deprecated `serviceAccount` is kept equal to `serviceAccountName`.
    if let account = pod["serviceAccountName"] ?? pod["serviceAccount"] {
      for name in ["serviceAccountName", "serviceAccount"]
      where pod[name] != account {
        pod[name] = account
      }
    }
    guard isPod else { return }
    if pod["hostNetwork"] == true {
      for list in ["containers", "initContainers"] {
        guard let containers = pod[list]?.elements else { continue }
        pod[list] = .array(containers.map(withHostPorts))
      }
    }
    if let seconds = pod["terminationGracePeriodSeconds"]?.integerValue, seconds < 0 {
      pod["terminationGracePeriodSeconds"] = 1
    }
  }

  private func withHostPorts(_ container: Value) -> Value {
    guard case .object(var object) = container, let ports = object["ports"]?.elements else {
      return container
    }
    object["ports"] = .array(
      ports.map { port in
        guard case .object(var port) = port, port["hostPort"] == nil else { return port }
        port["hostPort"] = port["containerPort"]
        return .object(port)
      })
    return .object(object)
  }
}
