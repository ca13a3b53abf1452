{{/* The flags of the Kubernetes API. Clients connect by the Service's name, so each serving certificate contains it. */}}
{{- define "keelson.kubeArgs" -}}
{{- with .Values.kube -}}
{{- if .enabled -}}
{{- $names := list (include "keelson.dnsNames" (list $ (include "keelson.kubeService" $))) (include "keelson.podHost" $) -}}
{{- if $.Values.service.includeKube -}}
{{- $names = prepend $names (include "keelson.dnsNames" (list $ (include "keelson.fullname" $))) -}}
{{- end -}}
- --listen-kube-urls=https://{{ $.Values.listenAddress }}:6443
- --kube-cert-sans={{ concat $names .certSANs | join "," }}
{{- if .oidcIssuers }}
- --authentication-config=/etc/keelson/authentication/config.yaml
{{- end }}
{{- if $.Values.manifests }}
- --manifests-dir=/etc/keelson/manifests
{{- if $.Values.pruneManifests }}
- --manifests-prune
{{- end }}
{{- if $.Values.removeManifestDrift }}
- --manifests-remove-drift
{{- end }}
{{- end }}
{{- if ne .controllers "*" }}
- --kube-controllers={{ .controllers }}
{{- end }}
{{- else -}}
# Overrides the address in the image's environment.
- --listen-kube-urls=
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "keelson.kubeService" -}}
{{- include "keelson.fullname" . }}-kube
{{- end -}}

{{/* The port of the Kubernetes API in a Service. Takes the values of "kube". */}}
{{- define "keelson.kubePort" -}}
- name: kube
  port: {{ .port }}
  targetPort: kube
  protocol: TCP
  appProtocol: https
  {{- with .nodePort }}
  nodePort: {{ . }}
  {{- end }}
{{- end -}}

{{/* The Host names of plain HTTP requests to the etcd port. A member refuses names that it does not know. */}}
{{- define "keelson.etcdHosts" -}}
{{- $name := include "keelson.fullname" . -}}
{{- $names := list -}}
{{- range list $name (printf "%s-headless" $name) (printf "$(POD_NAME).%s-headless" $name) -}}
{{- $names = append $names (include "keelson.dnsNames" (list $ .)) -}}
{{- end -}}
{{- concat $names .Values.kube.certSANs | join "," -}}
{{- end -}}

{{/* Rejects conflicting ports. */}}
{{- define "keelson.validateKube" -}}
{{- with .Values.kube -}}
{{- if and .encryption.existingSecret (not .enabled) -}}
{{- fail "kube.encryption needs kube.enabled; a kube-apiserver that uses the store encrypts by itself" -}}
{{- end -}}
{{- if .enabled -}}
{{- if eq (int $.Values.metrics.port) 6443 -}}
{{- fail "metrics.port is 6443, where the member serves the Kubernetes API; choose another" -}}
{{- end -}}
{{- if and .nodePort (eq .service.type "ClusterIP") (not $.Values.service.includeKube) -}}
{{- fail "kube.nodePort needs kube.service.type NodePort or LoadBalancer; service.type applies only to the etcd API" -}}
{{- end -}}
{{- if and $.Values.service.includeKube (eq (int $.Values.service.port) (int .port)) -}}
{{- fail (printf "service.port and kube.port are both %d; choose another for one of them" (int .port)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Rejects the open ports that a member with the Kubernetes API would refuse, before a pod is replaced. */}}
{{- define "keelson.validatePorts" -}}
{{- if and .Values.kube.enabled (not .Values.allowUnauthenticatedEtcd) -}}
{{- $keep := "To keep it open, or if the etcd API requires a login, set allowUnauthenticatedEtcd=true" -}}
{{- if not (and .Values.tls.enabled .Values.tls.clientCertAuth) -}}
{{- fail (printf "the etcd port asks for no certificate, so every pod could read all Secrets: see \"Closing open ports\" in the chart's README. %s" $keep) -}}
{{- end -}}
{{- if contains "http://" (include "keelson.extraSetting" (list . "listen-client-http-urls")) -}}
{{- fail (printf "the port of --listen-client-http-urls asks for no certificate, so its clients could read all Secrets: use https there. %s" $keep) -}}
{{- end -}}
{{- if and (eq (include "keelson.peersOpen" .) "true") (or (not .Values.peer.tls.enabled) .Values.peer.tls.auto) -}}
{{- fail (printf "the peer port asks for no certificate, so every pod could read all Secrets: see \"Closing open ports\" in the chart's README. %s" $keep) -}}
{{- end -}}
{{- end -}}
{{- end -}}
