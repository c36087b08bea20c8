# deploy/helm/render wrote this from the chart.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: flotilla-backup
spec:
  schedule: "17 */6 * * *"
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
        metadata:
          labels:
            app.kubernetes.io/name: flotilla-backup
            app.kubernetes.io/part-of: flotilla-backups
        spec:
          restartPolicy: Never
          serviceAccountName: flotilla-backup
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: flotilla:0.11.0-SNAPSHOT
              args: [ctl, backup, --into, $(TARGET), --keep, "28", --keep-for, 7d, --compress, --encryption-key, /secrets/encryption.key, --timeout, 120s]
              envFrom:
                - secretRef: {name: flotilla-bucket}
              env:
                - {name: FLOTILLA_ENDPOINTS, value: "flotilla.flotilla.svc:7101"}
                - {name: FLOTILLA_CA, value: /secrets/ca.crt}
                - {name: FLOTILLA_CERT, value: /secrets/backup.crt}
                - {name: FLOTILLA_KEY, value: /secrets/backup.key}
                - {name: JDK_JAVA_OPTIONS, value: -Xmx640m}
              resources:
                requests: {cpu: 250m, memory: 1Gi}
                limits: {memory: 1Gi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - {name: secrets, mountPath: /secrets, readOnly: true}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: secrets
              secret:
                secretName: flotilla-backup
                defaultMode: 288 # 0440
            - name: tmp
              emptyDir: {}
