# The workloads to install: agent, db, queue, ledger, worker.
services: []
# The image of every workload, unless tag is set. Then each has its own: REGISTRY/NAME:TAG.
image: ""
registry: ""
tag: ""
sidecar: ""
pullSecret: ""
# The nodes with the volumes of db, one for each of its pods.
nodes: []
