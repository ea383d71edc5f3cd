{{- if .Values.monitoring.enabled }}
{{- $rules := .Files.Get "generated/alerts.yaml" | fromYaml }}
{{- $_ := set $rules.metadata "labels" (include "restow.labels" (list $ .Values.monitoring.labels) | fromJson) }}
{{ toYaml $rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: restow
  namespace: {{ .Release.Namespace }}
  labels: {{ include "restow.labels" (list $ .Values.monitoring.labels) }}
spec:
  selector:
    matchLabels: { app.kubernetes.io/part-of: restow }
  endpoints: [{ port: http }]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: restow-dashboard
  namespace: {{ .Release.Namespace }}
  labels: {{ include "restow.labels" (list $ (.Values.monitoring.dashboardLabels | default (dict "grafana_dashboard" "1"))) }}
data:
  restow.json: {{ .Files.Get "dashboard.json" | toJson }}
{{- end }}
