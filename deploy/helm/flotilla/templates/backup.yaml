{{- if .Values.backups.enabled }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: flotilla-backup
spec:
  schedule: {{ quote .Values.backups.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # Each attempt may copy all the data.
      backoffLimit: 2
      # Exit code 1 leaves a backup that is marked or has a broken collection. The cause may last for days.
      podFailurePolicy:
        rules:
          - action: FailJob
            onExitCodes: {operator: In, values: [1]}
      # A job that hangs would block all later ones. Other backups give it up after a day too.
      activeDeadlineSeconds: 82800
      template:
        {{- $arguments := printf "ctl, backup, --into, $(TARGET), --keep, \"%d\", --keep-for, %s" (int .Values.backups.keep) (.Values.backups.keepFor | default "7d") }}
        {{- include "flotilla.copier" (list . "backup" $arguments) | nindent 8 }}
{{- end }}
