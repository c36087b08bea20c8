{{/* Puts each value of a section into a dict, under the name of its setting. Takes the dict, a prefix and the section. */}}
{{- define "flotilla.flatten" -}}
{{- $found := index . 0 }}{{ $prefix := index . 1 }}
{{- range $key, $value := index . 2 }}
  {{- $name := print $prefix $key }}
  {{- if kindIs "map" $value }}
    {{- include "flotilla.flatten" (list $found (print $name ".") $value) }}
  {{- else if hasKey $found $name }}
    {{- fail (printf "config.%s is set twice; write it as nested keys, as values.yaml does" $name) }}
  {{- else if not (kindIs "invalid" $value) }}
    {{- $_ := set $found $name $value }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The nodes' file. Helm reads the word off as false, which is no address. */}}
{{- define "flotilla.config" -}}
{{- $config := deepCopy .Values.config }}
{{- range $section := list $config.listen $config.advertise }}
  {{- range $key := list "redis" "redis-cluster" }}
    {{- if eq (get (default dict $section) $key | toString) "false" }}{{ $_ := set $section $key "off" }}{{ end }}
  {{- end }}
{{- end }}
{{- toYaml $config }}
{{- end }}

{{/* Fails for settings with which a pod would not start, would not be reached, or would lose its data. */}}
{{- define "flotilla.checkSettings" -}}
{{- $settings := dict }}
{{- include "flotilla.flatten" (list $settings "" (include "flotilla.config" . | fromYaml)) }}
{{- $known := .Files.Lines "settings.txt" }}
{{- $own := list "node.id" "node.host" "node.zone" "advertise.client" "advertise.peer" "controllers" "tls.ca" "tls.cert" "tls.key" }}
{{- range $name, $_ := $settings }}
  {{- if not (has $name $known) }}
    {{- fail (printf "config.%s is no setting; docs/reference/configuration.md lists them" $name) }}
  {{- else if has $name $own }}
    {{- fail (printf "config.%s would have no effect, because the chart sets it for each pod; remove it" $name) }}
  {{- end }}
{{- end }}
{{- range $name, $port := dict "listen.client" 7101 "listen.admin" 7201 "listen.peer" 7301 }}
  {{- if not (has (get $settings $name) (list (print "0.0.0.0:" $port) (print "[::]:" $port))) }}
    {{- fail (printf "config.%s must be 0.0.0.0:%d or [::]:%d, where the Services and probes expect it" $name $port $port) }}
  {{- end }}
{{- end }}
{{- range $name, $port := dict "listen.redis" 7401 "listen.redis-cluster" 7501 }}
  {{- if not (regexMatch (printf "^(off|.+:%d)?$" $port) (get $settings $name | toString)) }}
    {{- fail (printf "config.%s must be off or have the port %d, where the Services expect it" $name $port) }}
  {{- end }}
{{- end }}
{{- if not (hasPrefix "/var/lib/flotilla/" (print (get $settings "node.dir" | toString | clean) "/")) }}
  {{- fail "config.node.dir must be in /var/lib/flotilla, which is the pod's volume" }}
{{- end }}
{{- if eq .Values.tls.source "none" }}
  {{- if or (hasKey $settings "tls.mode") (not (regexMatch "^(?i:true|yes|on)$" (get $settings "insecure" | toString))) }}
    {{- fail "tls.source none needs config.insecure true, and no config.tls.mode" }}
  {{- end }}
{{- end }}
{{- end }}
