apiVersion: v2
name: flotilla
description: A sharded, linearizable key-value store. See docs/run/kubernetes.md.
type: application
version: 0.11.0-SNAPSHOT
appVersion: 0.11.0-SNAPSHOT
kubeVersion: ">=1.31.0-0"
