# A shop in two clouds with two zones each: AWS in Frankfurt, and Google Cloud in the Netherlands.
snapshot:
  nodes:
    - { name: aws-a1, location: eu-central-1a, pricePerHour: 0.23, allocatable: { cpu: 4, memory: 16Gi } }
    - { name: aws-a2, location: eu-central-1a, pricePerHour: 0.23, allocatable: { cpu: 4, memory: 16Gi } }
    - { name: aws-b1, location: eu-central-1b, pricePerHour: 0.23, allocatable: { cpu: 4, memory: 16Gi } }
    - { name: gcp-a1, location: europe-west4-a, pricePerHour: 0.21, allocatable: { cpu: 4, memory: 16Gi } }
    - { name: gcp-a2, location: europe-west4-a, pricePerHour: 0.21, allocatable: { cpu: 4, memory: 16Gi } }
    - { name: gcp-b1, location: europe-west4-b, pricePerHour: 0.21, allocatable: { cpu: 4, memory: 16Gi } }

  workloads:
    - { name: web, requests: { cpu: 1, memory: 1Gi }, replicas: { aws-a2: 1, aws-b1: 1, gcp-a1: 1, gcp-b1: 1 } }
    - { name: api, requests: { cpu: 1, memory: 2Gi }, replicas: { aws-a1: 1, aws-b1: 1, gcp-a2: 1, gcp-b1: 1 } }
    - { name: search, requests: { cpu: 2, memory: 4Gi }, replicas: { aws-a2: 1, gcp-a1: 1 } }
    - { name: ledger, requests: { cpu: 1, memory: 4Gi }, replicas: { aws-a1: 1 }, movable: false }

  externals:
    - { name: visitors, locations: { munich: 2, amsterdam: 1 } }

  calls:
    - { from: visitors, to: web, reach: nearest, maxLatencyMicroseconds: 12000, stress: 0 }
    - { from: web, to: api, reach: nearest, maxLatencyMicroseconds: 2000, stress: 40k }
    - { from: api, to: search, stress: 20k }
    - { from: api, to: ledger, maxLatencyMicroseconds: 10000, stress: 10k }

  latency:
    pairs:
      - { from: eu-central-1a, to: eu-central-1b, microseconds: 900 }
      - { from: europe-west4-a, to: europe-west4-b, microseconds: 900 }
      - { from: eu-central-1a, to: europe-west4-a, microseconds: 8000 }
      - { from: eu-central-1a, to: europe-west4-b, microseconds: 8000 }
      - { from: eu-central-1b, to: europe-west4-a, microseconds: 8000 }
      - { from: eu-central-1b, to: europe-west4-b, microseconds: 8000 }
      - { from: munich, to: eu-central-1a, microseconds: 7000 }
      - { from: munich, to: eu-central-1b, microseconds: 7000 }
      - { from: munich, to: europe-west4-a, microseconds: 15000 }
      - { from: munich, to: europe-west4-b, microseconds: 15000 }
      - { from: amsterdam, to: eu-central-1a, microseconds: 9000 }
      - { from: amsterdam, to: eu-central-1b, microseconds: 9000 }
      - { from: amsterdam, to: europe-west4-a, microseconds: 3000 }
      - { from: amsterdam, to: europe-west4-b, microseconds: 3000 }

  trafficPrices:
    - { from: eu-central-1, to: eu-central-1, pricePerGB: 0.02 }
    - { from: europe-west4, to: europe-west4, pricePerGB: 0.01 }
    - { from: eu-central-1, to: europe-west4, pricePerGB: 0.09 }
    - { from: europe-west4, to: eu-central-1, pricePerGB: 0.12 }

options:
  openable:
    - { name: aws-b, location: eu-central-1b, pricePerHour: 0.23, allocatable: { cpu: 4, memory: 16Gi }, count: 3 }
    - { name: gcp-b, location: europe-west4-b, pricePerHour: 0.21, allocatable: { cpu: 4, memory: 16Gi }, count: 3 }
