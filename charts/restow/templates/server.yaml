{{- if .Values.server.enabled }}
apiVersion: v1
kind: Service
metadata: { name: restow-server, namespace: {{ .Release.Namespace }} }
spec:
  selector: { app.kubernetes.io/name: restow-server }
  ports: [{ name: http, port: 8787, targetPort: http }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: restow-server, namespace: {{ .Release.Namespace }} }
spec:
  # The server locks its data folder.
  replicas: 1
  serviceName: restow-server
  selector:
    matchLabels: { app.kubernetes.io/name: restow-server }
  template:
    metadata:
      labels: { app.kubernetes.io/name: restow-server }
    spec:
      automountServiceAccountToken: false
      {{- include "restow.pod" . | nindent 6 }}
      containers:
        - name: restow
          {{- include "restow.container" . | nindent 10 }}
          args: {{ concat (list "serve" "--host" "0.0.0.0" "--port" "8787" "--data" "/data") .Values.server.extraArgs | toStrings | toJson }}
          env: {{ toJson .Values.server.env }}
          ports: [{ name: http, containerPort: 8787 }]
          resources: {{ toJson .Values.server.resources }}
          volumeMounts: [{ name: data, mountPath: /data }, { name: tmp, mountPath: /tmp }]
      volumes: [{ name: tmp, emptyDir: {} }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.server.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ quote .Values.server.storage.size }} }
{{- end }}
