# The names of all objects are fixed, so give each cluster its own namespace.
# docs/run/kubernetes.md has the steps, and says what each Secret holds.

image:
  repository: registry.example.com/flotilla
  tag: "" # The default is the chart's release.
  pullSecrets: [] # Names of Secrets.

# The number of pods. Drain a node before you lower it.
replicas: 3

# Half of the memory limit is heap. A CPU limit would delay heartbeats.
resources:
  requests: {cpu: "2", memory: 8Gi}
  limits: {memory: 8Gi}

# For the servers only, not for the backups or the mirror.
javaOptions: "" # As in "-Xmx6g -XX:+UseZGC".
env: [] # More variables, as a container has them. Settings go below config.

# For all pods.
podLabels: {}
podAnnotations: {}
priorityClassName: ""

# Kubernetes refuses to change these two after the installation.
storage:
  size: 100Gi
  className: "" # The default is the cluster's.

# Whether the scheduler must spread the pods, or only tries to. Zones that are required need the
# label topology.kubernetes.io/zone on every machine.
spread:
  machines: required
  zones: preferred
  skipZoneCheck: false # Accepts values that need the pods' zones on a Kubernetes before 1.35.
# The zones for the leaders, the best first. The notes of helm show the command that sets them.
leaderZones: []
nodeSelector: {}
tolerations: []

# Admits only namespaces with the label flotilla-client=true or flotilla-monitoring=true.
networkPolicy: true

tls:
  # secret: you make the certificates. cert-manager: it makes and renews them.
  # none: there are no users, and whoever reaches a port has full access.
  source: secret
  # For cert-manager, as in {name: vault, kind: ClusterIssuer}. Without it, the chart makes a CA.
  issuerRef: {}
  # cert-manager puts a certificate for each of these into the Secret flotilla-user-NAME.
  users: [admin]

backups:
  enabled: false
  target: "" # s3://BUCKET/PATH. The default is TARGET in the Secret flotilla-bucket.
  schedule: "17 */6 * * *"
  keep: 28 # With four backups a day, these are those of a week.
  keepFor: 7d # Younger backups stay too, however many there are.
  archive: true # Keeps every change, so that a restore can go to any time.
  serviceAccountAnnotations: {} # Binds the account flotilla-backup to a role of your cloud.

# Makes this cluster the standby of the one that the Secret flotilla-primary names.
mirror:
  enabled: false

monitoring:
  podMonitor: false # For the Prometheus Operator.
  rules: "" # --set-file monitoring.rules=deploy/monitoring/alerts.yaml
  dashboard: "" # --set-file monitoring.dashboard=deploy/monitoring/dashboard.json
  labels: {} # Those by which your Prometheus selects monitors and rules.

config:
  # Settings of all pods. The StatefulSet's variables add ids, addresses, hosts and zones.
  node:
    dir: /var/lib/flotilla/data
    count: 1 # Nodes in each pod, up to 3 for every 4 cores; see docs/run/large-machines.md.
  insecure: true # No TLS and no users. With TLS, the StatefulSet overrides this.
  listen:
    client: 0.0.0.0:7101
    peer: 0.0.0.0:7301
    admin: 0.0.0.0:7201
    redis: 0.0.0.0:7401
    redis-cluster: 0.0.0.0:7501
  redis:
    flush-all: false # A Redis client that clears its cache must not delete the whole store.
  feed:
    history-size: 1GiB # Recent changes on disk, from which `flotilla archive` resumes.
