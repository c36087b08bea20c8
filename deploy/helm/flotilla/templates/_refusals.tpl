{{/* A quantity of Kubernetes, such as 500m or 1.5Gi, as a plain number. */}}
{{- define "flotilla.number" -}}
{{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 }}
{{- $units = merge $units (dict "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "Ei" 0x1p60) }}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) }}
{{- mulf (trimSuffix $unit (toString .)) (get $units $unit | default 1) }}
{{- end }}

{{/* Fails for values that cannot work, where values.schema.json could not name the reason. */}}
{{- define "flotilla.checkValues" -}}
{{- $requests := default dict .Values.resources.requests }}
{{- range $name, $limit := .Values.resources.limits }}
  {{- $request := get $requests $name }}
  {{- if and $limit $request (lt (include "flotilla.number" $limit | float64) (include "flotilla.number" $request | float64)) }}
    {{- fail (printf "resources.limits.%s is %v, which is below resources.requests.%s of %v; set both" $name $limit $name $request) }}
  {{- end }}
{{- end }}
{{- if and .Values.backups.target (not .Values.backups.enabled) }}
  {{- fail "backups.target is set, but no backup would be taken; set backups.enabled to true, or remove the target" }}
{{- end }}
{{- if and .Values.tls.issuerRef (ne .Values.tls.source "cert-manager") }}
  {{- fail "tls.issuerRef would have no effect; set tls.source to cert-manager, or remove the issuer" }}
{{- end }}
{{- /* An installed release must stay upgradable, so it only gets the warning of NOTES.txt. */}}
{{- if and .Release.IsInstall (semverCompare "<1.35.0-0" .Capabilities.KubeVersion.Version) (not .Values.spread.skipZoneCheck) }}
  {{- $cause := printf "pods learn their zones only since Kubernetes 1.35, and this is %s" .Capabilities.KubeVersion.Version }}
  {{- $way := "set spread.skipZoneCheck if your pods get the label topology.kubernetes.io/zone in another way, or to go on without zones" }}
  {{- if .Values.leaderZones }}
    {{- fail (printf "leaderZones would have no effect, because %s; remove them, or %s" $cause $way) }}
  {{- end }}
  {{- if and (eq .Values.spread.zones "required") (gt (int .Values.replicas) 3) }}
    {{- fail (printf "with more than three pods, one zone could hold the majority of a group in spite of spread.zones, because %s; %s" $cause $way) }}
  {{- end }}
{{- end }}
{{- range .Values.env }}
  {{- if regexMatch "^(FLOTILLA_.*|JDK_JAVA_OPTIONS|POD|NAMESPACE|DOMAIN)$" .name }}
    {{- fail (printf "env cannot set %s, which is the chart's; settings go below config, and options of Java into javaOptions" .name) }}
  {{- end }}
{{- end }}
{{- range $name, $_ := pick (default dict .Values.podLabels) "app.kubernetes.io/name" "app.kubernetes.io/part-of" }}
  {{- fail (printf "podLabels cannot set %s, by which the chart selects its pods" $name) }}
{{- end }}
{{- range $name, $_ := pick (default dict .Values.podAnnotations) "checksum/config" "prometheus.io/scrape" "prometheus.io/port" }}
  {{- fail (printf "podAnnotations cannot set %s, which is the chart's" $name) }}
{{- end }}
{{- end }}
