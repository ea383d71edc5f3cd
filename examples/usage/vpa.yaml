apiVersion: autoscaling.k8s.io/v1
kind: VerticalPodAutoscaler
metadata: { name: api, namespace: shop }
spec:
  targetRef: { apiVersion: apps/v1, kind: Deployment, name: api }
  updatePolicy: { updateMode: 'Off' }
status:
  recommendation:
    containerRecommendations:
      - { containerName: api, target: { cpu: 400m, memory: 1Gi } }
---
apiVersion: autoscaling.k8s.io/v1
kind: VerticalPodAutoscaler
metadata: { name: web, namespace: shop }
spec:
  targetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
  updatePolicy: { updateMode: 'Off' }
status:
  recommendation:
    containerRecommendations:
      - { containerName: web, target: { cpu: 300m, memory: 512Mi } }
---
apiVersion: autoscaling.k8s.io/v1
kind: VerticalPodAutoscaler
metadata: { name: mail, namespace: shop }
spec:
  targetRef: { apiVersion: apps/v1, kind: Deployment, name: mail }
  updatePolicy: { updateMode: 'Off' }
status:
  recommendation:
    containerRecommendations:
      - { containerName: mail, target: { cpu: 50m, memory: 256Mi } }
