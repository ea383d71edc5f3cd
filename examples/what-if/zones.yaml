# Three zones with two full nodes each, and more nodes on offer.
snapshot:
  nodes:
    - { name: a1, location: eu-west-1a, allocatable: { cpu: 4 }, pricePerHour: 0.2 }
    - { name: a2, location: eu-west-1a, allocatable: { cpu: 4 }, pricePerHour: 0.2 }
    - { name: b1, location: eu-west-1b, allocatable: { cpu: 4 }, pricePerHour: 0.2 }
    - { name: b2, location: eu-west-1b, allocatable: { cpu: 4 }, pricePerHour: 0.2 }
    - { name: c1, location: eu-west-1c, allocatable: { cpu: 4 }, pricePerHour: 0.2 }
    - { name: c2, location: eu-west-1c, allocatable: { cpu: 4 }, pricePerHour: 0.2 }
  workloads:
    - name: web
      requests: { cpu: 1 }
      replicas: { a1: 4, a2: 4, b1: 4, b2: 4, c1: 4, c2: 4 }
options:
  openable:
    - { name: a, location: eu-west-1a, allocatable: { cpu: 4 }, pricePerHour: 0.2, count: 3 }
    - { name: b, location: eu-west-1b, allocatable: { cpu: 4 }, pricePerHour: 0.2, count: 3 }
    - { name: c, location: eu-west-1c, allocatable: { cpu: 4 }, pricePerHour: 0.2, count: 3 }
