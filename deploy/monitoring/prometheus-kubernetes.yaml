# Scrapes the pods of deploy/k8s/overlays/production; see docs/run/kubernetes.md.
# For the insecure overlay, leave out `scheme` and `tls_config`.
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: flotilla
    scrape_interval: 15s
    scheme: https
    tls_config:
      # Prometheus connects to a pod's IP address, which no certificate names.
      server_name: flotilla.flotilla.svc
      ca_file: /etc/prometheus/flotilla/ca.crt
      cert_file: /etc/prometheus/flotilla/prometheus.crt
      key_file: /etc/prometheus/flotilla/prometheus.key
    kubernetes_sd_configs:
      - role: pod
        namespaces: {names: [flotilla]}
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_label_app_kubernetes_io_name, __meta_kubernetes_pod_container_port_name]
        regex: flotilla;admin
        action: keep
      - source_labels: [__meta_kubernetes_pod_name]
        target_label: instance
