apiVersion: v2
name: services
description: One workload of each kind whose rollout deletes a pod before it starts the replacement.
version: 1.0.0
