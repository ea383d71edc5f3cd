apiVersion: apps/v1
kind: Deployment
metadata:
  name: vision
spec:
  replicas: 1
  selector:
    matchLabels: { app: vision }
  template:
    metadata:
      labels: { app: vision }
    spec:
      containers:
        - name: main
          image: registry.example/vision:1
          resources:
            limits: { cpu: 16, memory: 64Gi, nvidia.com/gpu: 4 }
