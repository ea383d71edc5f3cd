# A Nomad cluster. CPU is in MHz, and each replica is named by its allocation ID.
nodes:
  - { name: client-1, pricePerHour: 0.192, allocatable: { mhz: 9500, memory: 15000Mi } }
  - { name: client-2, pricePerHour: 0.192, allocatable: { mhz: 9500, memory: 15000Mi } }
  - { name: client-3, pricePerHour: 0.384, allocatable: { mhz: 19500, memory: 31000Mi } }

workloads:
  - name: shop.web
    requests: { mhz: 2000, memory: 2048Mi }
    replicas: [{ name: 'b41c09de', node: client-1 }, { name: 'c7f2a655', node: client-3 }]
    mode: recreate
    memberOf: []
    # distinct_hosts
    labels: { group: shop.web }
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { group: shop.web } } }
  - name: shop.worker
    requests: { mhz: 4000, memory: 4096Mi }
    replicas: [{ name: 'd90e3b17', node: client-3 }]
    mode: recreate
    memberOf: []
  - name: postgres.db
    requests: { mhz: 4000, memory: 8192Mi }
    replicas: [{ name: 'a3d85f20', node: client-2 }]
    movable: false
