# A shop spans two zones of Ireland. Nodes in Stockholm, 25 ms away, are for rent at a lower price.
# Prices and latencies are illustrative.
nodes:
  - name: west-1a
    location: eu-west-1a
    labels: { topology.kubernetes.io/region: eu-west-1, topology.kubernetes.io/zone: eu-west-1a }
    allocatable: { cpu: 4 }
    pricePerHour: 0.2
  - name: west-1b
    location: eu-west-1b
    labels: { topology.kubernetes.io/region: eu-west-1, topology.kubernetes.io/zone: eu-west-1b }
    allocatable: { cpu: 4 }
    pricePerHour: 0.2
  - name: north-1a
    location: eu-north-1a
    labels: { topology.kubernetes.io/region: eu-north-1, topology.kubernetes.io/zone: eu-north-1a }
    allocatable: { cpu: 4 }
    pricePerHour: 0.14
    billedWhenEmpty: false
  - name: north-1b
    location: eu-north-1b
    labels: { topology.kubernetes.io/region: eu-north-1, topology.kubernetes.io/zone: eu-north-1b }
    allocatable: { cpu: 4 }
    pricePerHour: 0.14
    billedWhenEmpty: false

workloads:
  - { name: web, requests: { cpu: 0.5 }, replicas: { west-1a: 1, west-1b: 1 } }
  - { name: api, requests: { cpu: 0.5 }, replicas: { west-1a: 1, west-1b: 1 } }

disruptionBudgets:
  - { name: api, workloads: [api], maxUnavailable: 1 }

calls:
  - { from: web, to: api, maxLatencyMicroseconds: 5000 }

latency:
  pairs:
    - { from: eu-west-1a, to: eu-west-1b, microseconds: 1000 }
    - { from: eu-west-1a, to: eu-north-1a, microseconds: 25000 }
    - { from: eu-west-1a, to: eu-north-1b, microseconds: 25000 }
    - { from: eu-west-1b, to: eu-north-1a, microseconds: 25000 }
    - { from: eu-west-1b, to: eu-north-1b, microseconds: 25000 }
    - { from: eu-north-1a, to: eu-north-1b, microseconds: 1000 }
