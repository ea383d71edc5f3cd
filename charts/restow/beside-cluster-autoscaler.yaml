# Automatic mode beside Cluster Autoscaler: helm upgrade ... --reuse-values -f charts/restow/beside-cluster-autoscaler.yaml
mode: automatic
agent:
  config:
    # Cluster Autoscaler removes the nodes that the agent has emptied.
    emptied: cluster-autoscaler
    policy:
      # A shorter interval saves a little more, but restarts many more pods.
      interval: 30m
      # The wait can be short, because the autoscaler adds a node if the load returns.
      surplusFor: 2m
      # Smaller savings, and nodes that run Jobs, are left to the autoscaler.
      minimumSaving: 3%
      jobWait: 0s
      # A plan that saves this much may move workloads that have moved within the cooldown.
      cooldownOverride: 5%
      # The limit of moves in 24 hours, as a multiple of the cluster's replicas.
      movesPerReplica: 6
