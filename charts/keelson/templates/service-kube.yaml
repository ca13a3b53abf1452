{{- include "keelson.resolve" . -}}
{{- with .Values.kube }}
{{- if .enabled -}}
# The Kubernetes API. It has its own Service, so that publishing it does not publish the etcd API.
{{ include "keelson.service" (list $ (include "keelson.kubeService" $) .service) }}
    {{- /* Only one Service can have the node port. */}}
    {{- include "keelson.kubePort" (ternary (omit . "nodePort") . $.Values.service.includeKube) | nindent 4 }}
{{- end }}
{{- end }}
