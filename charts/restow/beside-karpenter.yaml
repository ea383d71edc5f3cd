# Automatic mode beside Karpenter: helm upgrade ... --reuse-values -f charts/restow/beside-karpenter.yaml
mode: automatic
karpenter:
  # The agent may create NodeClaims and delete the nodes that it has emptied.
  enabled: true
agent:
  config:
    policy:
      interval: 15m
      # The wait can be short, because the autoscaler adds a node if the load returns.
      surplusFor: 2m
      # Smaller savings, and nodes that run Jobs, are left to the autoscaler.
      minimumSaving: 3%
      jobWait: 0s
      # A plan that saves this much may move workloads that have moved within the cooldown.
      cooldownOverride: 5%
      # The limit of moves in 24 hours, as a multiple of the cluster's replicas.
      movesPerReplica: 6
