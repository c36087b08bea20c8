{{- $monitoring := .Values.monitoring }}
{{- if $monitoring.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: flotilla
  labels: {{ toJson ($monitoring.labels | default dict) }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: flotilla
  podMetricsEndpoints:
    - port: admin
      interval: 15s
      relabelings:
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
      {{- if ne .Values.tls.source "none" }}
      {{- $issued := eq .Values.tls.source "cert-manager" }}
      {{- $secret := ternary "flotilla-user-prometheus" "flotilla-prometheus" $issued }}
      {{- $file := ternary "tls" "prometheus" $issued }}
      scheme: https
      tlsConfig:
        # Prometheus connects to a pod's IP address, which no certificate names.
        serverName: flotilla.{{ .Release.Namespace }}.svc
        ca: {secret: {name: {{ $secret }}, key: ca.crt}}
        cert: {secret: {name: {{ $secret }}, key: {{ $file }}.crt}}
        keySecret: {name: {{ $secret }}, key: {{ $file }}.key}
      {{- end }}
{{- end }}
{{- with $monitoring.rules }}
{{- $groups := (fromYaml .).groups }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: flotilla
  labels: {{ toJson ($monitoring.labels | default dict) }}
spec:
  groups:
    {{- required "monitoring.rules takes the text of a rule file; give it with --set-file" $groups | toYaml | nindent 4 }}
{{- end }}
{{- with $monitoring.dashboard }}
{{- $_ := required "monitoring.dashboard takes the text of a dashboard; give it with --set-file" (fromJson .).panels }}
---
# The sidecar of Grafana's chart loads ConfigMaps with this label.
apiVersion: v1
kind: ConfigMap
metadata:
  name: flotilla-dashboard
  labels:
    grafana_dashboard: "1"
data:
  flotilla.json: {{ toJson . }}
{{- end }}
