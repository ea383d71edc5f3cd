growth: 2
reserve: no-zone-loss
steps: [zone-room]
