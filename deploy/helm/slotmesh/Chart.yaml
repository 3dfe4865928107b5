apiVersion: v2
name: slotmesh
description: A Redis-compatible cluster that forms and heals by itself, behind one address
type: application
version: 0.7.0
kubeVersion: ">=1.27.0-0"
keywords: [redis, valkey, cluster]
