# deploy/helm/render wrote this from the chart.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: flotilla
spec:
  serviceName: flotilla-nodes
  replicas: 3
  # Pod flotilla-N is node N.
  ordinals:
    start: 1
  # A pod cannot become ready alone, so all start together.
  podManagementPolicy: Parallel
  # With Parallel, a RollingUpdate stops a pod even while another is down, and asks no disruption
  # budget. So a change stops none, and deploy/k8s/rollout replaces them.
  updateStrategy:
    rollingUpdate: null # Removes the default that an existing StatefulSet has.
    type: OnDelete
  minReadySeconds: 5
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: flotilla
  template:
    metadata:
      labels:
        app.kubernetes.io/name: flotilla
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7201"
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
        fsGroupChangePolicy: OnRootMismatch
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: flotilla
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: flotilla
      containers:
        - name: flotilla
          image: flotilla:0.11.0-SNAPSHOT
          args: [server, --config, /etc/flotilla/flotilla.yaml, --log-to-stderr]
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: DOMAIN
              value: flotilla-nodes.$(NAMESPACE).svc
            - name: FLOTILLA_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: FLOTILLA_NODE_HOST
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            # Kubernetes 1.35 copies this label from the machine. Without it the zone is empty.
            - name: FLOTILLA_NODE_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: FLOTILLA_ADVERTISE_CLIENT
              value: $(POD).$(DOMAIN):7101
            - name: FLOTILLA_ADVERTISE_PEER
              value: $(POD).$(DOMAIN):7301
            - name: FLOTILLA_CONTROLLERS
              value: 1=flotilla-1.$(DOMAIN):7101,2=flotilla-2.$(DOMAIN):7101,3=flotilla-3.$(DOMAIN):7101
          ports:
            - {name: client, containerPort: 7101}
            - {name: admin, containerPort: 7201}
            - {name: peer, containerPort: 7301}
            - {name: redis, containerPort: 7401}
            - {name: redis-cluster, containerPort: 7501}
          # The ports open after log recovery. /livez needs neither `init` nor other pods.
          startupProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 2
            timeoutSeconds: 2
          # The pause lets the Service drop the pod. On the TERM that follows, the node transfers its
          # leaderships. Do not drain here: every restart would move all of the pod's data.
          lifecycle:
            preStop:
              sleep: {seconds: 3}
          # Half of the memory limit is heap. A CPU limit would delay heartbeats.
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/flotilla}
            - {name: config, mountPath: /etc/flotilla, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap:
            name: flotilla
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
