{{- include "keelson.resolve" . -}}
{{- if .Values.test.enabled }}
{{ include "keelson.testPod" (list . "test-ready") }}
      args:
        - pod
        - ready
        - --command-timeout=15s
        # A Service would hide the members that are not ready.
        {{- range include "keelson.podHosts" . | trim | splitList "\n" }}
        - http://{{ . }}:{{ $.Values.metrics.port }}
        {{- end }}
        {{- if .Values.kube.enabled }}
        - https://{{ include "keelson.kubeService" . }}.{{ .Release.Namespace }}.svc:{{ .Values.kube.port }}
        {{- end }}
{{- end }}
