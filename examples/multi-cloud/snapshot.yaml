# A shop in two clouds and three regions. Prices, delays and traffic are examples.
nodes:
  - { name: aws-1, location: aws-virginia, pricePerHour: 0.192, allocatable: { cpu: 4, memory: 16Gi } }
  - { name: aws-2, location: aws-virginia, pricePerHour: 0.192, allocatable: { cpu: 4, memory: 16Gi } }
  - { name: aws-3, location: aws-virginia, pricePerHour: 0.192, allocatable: { cpu: 4, memory: 16Gi } }
  - { name: gcp-1, location: gcp-virginia, pricePerHour: 0.151, billedWhenEmpty: false, allocatable: { cpu: 4, memory: 16Gi } }
  - { name: gcp-2, location: gcp-iowa, pricePerHour: 0.134, billedWhenEmpty: false, allocatable: { cpu: 4, memory: 16Gi } }

workloads:
  - { name: db, requests: { cpu: 2, memory: 8Gi }, replicas: { aws-1: 1 }, movable: false }
  - { name: api, requests: { cpu: 2, memory: 4Gi }, replicas: { aws-2: 1 } }
  - { name: web, requests: { cpu: 1, memory: 2Gi }, replicas: { aws-2: 1 } }
  - { name: reports, requests: { cpu: 2, memory: 4Gi }, replicas: { aws-3: 1 } }

# Round trips between locations.
latency:
  pairs:
    - { from: aws-virginia, to: gcp-virginia, microseconds: 2000 }
    - { from: aws-virginia, to: gcp-iowa, microseconds: 27000 }
    - { from: gcp-virginia, to: gcp-iowa, microseconds: 25000 }

# `stress` is in bytes per second, in each direction.
calls:
  - { from: web, to: api, maxLatencyMicroseconds: 5000, stress: 10k }
  - { from: api, to: db, maxLatencyMicroseconds: 5000, stress: 2M }
  - { from: reports, to: db, stress: 5k }

trafficPrices:
  - { from: aws-virginia, to: gcp-virginia, pricePerGB: 0.09 }
  - { from: aws-virginia, to: gcp-iowa, pricePerGB: 0.09 }
  - { from: gcp-virginia, to: aws-virginia, pricePerGB: 0.12 }
  - { from: gcp-iowa, to: aws-virginia, pricePerGB: 0.12 }
  - { from: gcp-virginia, to: gcp-iowa, pricePerGB: 0.02 }
  - { from: gcp-iowa, to: gcp-virginia, pricePerGB: 0.02 }
