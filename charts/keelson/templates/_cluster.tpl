{{/* Whether pods may bootstrap a cluster. Only in the state "new" do they call the API server, for the bootstrap record. */}}
{{- define "keelson.state" -}}
{{- if .Values.persistence.enabled -}}
{{- .Values.cluster.state | default (ternary "new" "existing" .Release.IsInstall) -}}
{{- else -}}
ephemeral
{{- end -}}
{{- end -}}

{{/* Whether the peer port is open to other pods. */}}
{{- define "keelson.peersOpen" -}}
{{- or (gt (int .Values.replicaCount) 1) .Values.peer.listen .Values.peer.tls.enabled -}}
{{- end -}}

{{/* The scheme of the peer URLs. A single member with a closed peer port keeps the scheme of the client URLs. */}}
{{- define "keelson.peerScheme" -}}
{{- if eq (include "keelson.peersOpen" .) "true" -}}
{{- if .Values.peer.tls.enabled }}https{{ else }}http{{ end -}}
{{- else -}}
{{- include "keelson.scheme" . -}}
{{- end -}}
{{- end -}}

{{/* The host of a member, with @ for its ordinal. */}}
{{- define "keelson.ordinalHost" -}}
{{- $name := include "keelson.fullname" . -}}
{{- printf "%s-@.%s-headless.%s.svc.%s" $name $name .Release.Namespace .Values.clusterDomain -}}
{{- end -}}

{{/* The hosts of all members, one per line. */}}
{{- define "keelson.podHosts" -}}
{{- range $ordinal := until (int .Values.replicaCount) }}
{{ replace "@" (toString $ordinal) (include "keelson.ordinalHost" $) }}
{{- end -}}
{{- end -}}

{{- define "keelson.peerArgs" -}}
{{- if eq (include "keelson.peersOpen" .) "true" -}}
- --listen-peer-urls={{ include "keelson.peerScheme" . }}://{{ .Values.listenAddress }}:2380
{{- with .Values.peer.tls }}
{{- if and .enabled .auto }}
- --peer-auto-tls
{{- else if .enabled }}
- --peer-cert-file=/etc/keelson/peer/{{ .certKey }}
- --peer-key-file=/etc/keelson/peer/{{ .keyKey }}
- --peer-trusted-ca-file=/etc/keelson/peer/{{ .caKey }}
- --peer-client-cert-auth
{{- if $.Generated.peer }}
# The CA has signed only the certificate that all members share, so names add no protection, and DNS lags behind new pods.
- --peer-skip-client-san-verification
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
{{- end -}}

{{- define "keelson.clusterMounts" -}}
- name: start
  mountPath: /etc/keelson/start
  readOnly: true
{{- if .Values.persistence.enabled }}
- name: bootstrap-token
  mountPath: /etc/keelson/api
  readOnly: true
{{- end }}
{{- if and .Values.peer.tls.enabled (not .Values.peer.tls.auto) }}
- name: peer-tls
  mountPath: /etc/keelson/peer
  readOnly: true
{{- end }}
{{- if eq (include "keelson.asksUnderTLS" .) "true" }}
- name: control-tls
  mountPath: /etc/keelson/control
  readOnly: true
{{- end }}
{{- end -}}

{{- define "keelson.clusterVolumes" -}}
- name: start
  configMap:
    name: {{ include "keelson.fullname" . }}-start
    defaultMode: 0555
{{- if .Values.persistence.enabled }}
# It is there in every cluster.state, so that a change of the state restarts no pod.
- name: bootstrap-token
  projected:
    sources:
      - serviceAccountToken:
          path: token
      - configMap:
          name: kube-root-ca.crt
{{- end }}
{{- with .Values.peer.tls }}
{{- if and .enabled (not .auto) }}
- name: peer-tls
  secret:
    secretName: {{ .secretName }}
    defaultMode: 0440
    items:
      - key: {{ .certKey }}
        path: {{ .certKey }}
      - key: {{ .keyKey }}
        path: {{ .keyKey }}
      - key: {{ .caKey }}
        path: {{ .caKey }}
{{- end }}
{{- end }}
{{- if eq (include "keelson.asksUnderTLS" .) "true" }}
- name: control-tls
  secret:
    secretName: {{ .Values.cluster.clientSecretName | default .Values.tls.serverSecretName }}
    defaultMode: 0440
    items:
      - key: ca.crt
        path: ca.crt
      {{- if .Values.cluster.clientSecretName }}
      - key: tls.crt
        path: tls.crt
      - key: tls.key
        path: tls.key
      {{- end }}
{{- end }}
{{- end -}}

{{/* Whether keelsonctl in the pod has certificates: a new member needs them to reach the other members. */}}
{{- define "keelson.asksUnderTLS" -}}
{{- or .Generated.etcd (and .Values.tls.enabled (eq (include "keelson.peersOpen" .) "true")) -}}
{{- end -}}

{{/* The pod's affinity: the given values, plus pod anti-affinity between members unless the values set one. */}}
{{- define "keelson.affinity" -}}
{{- $affinity := deepCopy .Values.affinity -}}
{{- if and (ne .Values.podAntiAffinity "none") (not (hasKey $affinity "podAntiAffinity")) -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "keelson.selectorLabels" . | fromYaml)) -}}
{{- if eq .Values.podAntiAffinity "required" -}}
{{- $_ := set $affinity "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term)) -}}
{{- else -}}
{{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term))) -}}
{{- end -}}
{{- end -}}
{{- with $affinity }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* Constraints without a selector apply to the members. */}}
{{- define "keelson.topologySpread" -}}
{{- $all := list -}}
{{- range .Values.topologySpreadConstraints -}}
{{- $all = append $all (merge (deepCopy .) (dict "labelSelector" (dict "matchLabels" (include "keelson.selectorLabels" $ | fromYaml)))) -}}
{{- end -}}
{{- with $all }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* Rejects values that are invalid with several members. */}}
{{- define "keelson.validateCluster" -}}
{{- $open := eq (include "keelson.peersOpen" .) "true" -}}
{{- if gt (int .Values.replicaCount) 1 -}}
{{- if not .Values.persistence.enabled -}}
{{- fail "several members need persistence.enabled: without it, all data is lost when a majority of them restarts" -}}
{{- end -}}
{{- if .Values.persistence.existingClaim -}}
{{- fail "persistence.existingClaim is one volume; several members need one each" -}}
{{- end -}}
{{- /* A rolling update replaces the first pod only when the new ones are ready, and they cannot join before it has the certificate. */ -}}
{{- $running := (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "keelson.fullname" .)).spec | default dict -}}
{{- if and .Generated.peer (eq (int $running.replicas) 1) (not (contains (quote .Values.peer.tls.secretName) (toJson $running))) -}}
{{- fail "the only member runs without the generated peer certificate, so no other can join it. First upgrade with replicaCount=1,peer.listen=true,peer.tls.generate=true; see \"Adding members\" in the chart's README" -}}
{{- end -}}
{{- with .Values.podDisruptionBudget.maxUnavailable -}}
{{- if gt (int .) (div (sub (int $.Values.replicaCount) 1) 2) -}}
{{- fail (printf "podDisruptionBudget.maxUnavailable is %d: if so many of %d members are down, there is no majority" (int .) (int $.Values.replicaCount)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and $open .Values.tls.enabled (not .Generated.etcd) -}}
{{- if not .Values.peer.tls.enabled -}}
{{- fail "clients use TLS, but the traffic between members would not be encrypted; set peer.tls.enabled, with peer.tls.secretName or peer.tls.auto" -}}
{{- end -}}
{{- if and .Values.tls.clientCertAuth (not .Values.cluster.clientSecretName) -}}
{{- fail "a new member asks the others about the cluster, and needs a client certificate for this: set cluster.clientSecretName" -}}
{{- end -}}
{{- end -}}
{{- with .Values.peer.tls -}}
{{- if and .enabled .auto .secretName -}}
{{- fail "peer.tls.auto makes certificates itself, and has no use for peer.tls.secretName" -}}
{{- end -}}
{{- end -}}
{{- end -}}
