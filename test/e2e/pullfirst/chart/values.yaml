# The workloads to install: agent, shipper, db, queue, ledger, worker, gateway.
services: []
# The image of every workload, unless tag is set. Then each has its own: REGISTRY/NAME:TAG.
image: ""
registry: ""
tag: ""
sidecar: ""
pullSecret: ""
# The nodes with the volumes of db, one for each of its pods.
nodes: []
# Further fields of every pod and of every container.
pod: {}
container: {}
# Another value replaces the pods, and changes nothing else.
restart: ""
# The maxUnavailable of agent, and the replicas of worker.
agentsAtOnce: 2
workers: 1
# An operator replaces the pods of db.
onDelete: false
