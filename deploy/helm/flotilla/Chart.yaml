apiVersion: v2
name: flotilla
description: A sharded, linearizable key-value store. See docs/run/kubernetes.md.
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.31.0-0"
