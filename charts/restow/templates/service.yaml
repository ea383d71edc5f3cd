apiVersion: v1
kind: Service
metadata:
  name: restow
  namespace: {{ .Release.Namespace }}
  labels: {{ include "restow.labels" (list $ (dict "app.kubernetes.io/part-of" "restow")) }}
spec:
  selector: { app.kubernetes.io/part-of: restow }
  ports: [{ name: http, port: 8080, targetPort: http }]
{{- if not .Values.extender.existingSecret }}
---
apiVersion: v1
kind: Secret
metadata: { name: restow-extender, namespace: {{ .Release.Namespace }}, labels: {{ include "restow.labels" (list $) }} }
data:
  {{- /* An upgrade keeps the token, which the scheduler's configuration holds. */}}
  token: {{ lookup "v1" "Secret" .Release.Namespace "restow-extender" | dig "data" "token" (randAlphaNum 40 | b64enc) }}
{{- end }}
