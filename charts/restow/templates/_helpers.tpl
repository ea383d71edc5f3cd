{{- define "restow.image" -}}
{{ required "image.repository is required: build client/Dockerfile" .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* Pod and container settings that meet the Pod Security Standard "restricted". */}}
{{- define "restow.pod" -}}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  fsGroup: 65532
  seccompProfile: { type: RuntimeDefault }
imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "restow.container" -}}
image: {{ include "restow.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
livenessProbe:
  httpGet: { path: /healthz, port: http }
  initialDelaySeconds: 10
  timeoutSeconds: 10
readinessProbe:
  httpGet: { path: /readyz, port: http }
  timeoutSeconds: 5
{{- end }}

{{- define "restow.agentConfig" -}}
{{- $config := deepCopy .Values.agent.config }}
{{- $_ := set $config.policy "namespaces" .Values.namespaces }}
{{- $url := $config.service.url | default (ternary "http://restow-server.restow-system.svc:8787" "" .Values.server.enabled) }}
{{- $_ = set $config.service "url" (required "set agent.config.service.url or server.enabled" $url) }}
{{- if .Values.karpenter.enabled }}
{{- $config = merge $config (dict "open" "karpenter" "emptied" "karpenter") }}
{{- else if has "karpenter" (list $config.open $config.emptied) }}
{{- fail "agent.config uses Karpenter: set karpenter.enabled" }}
{{- end }}
{{- if .Values.probe.enabled }}
{{- $_ = set $config "network" ($config.network | default dict) }}
{{- else if hasKey $config "network" }}
{{- fail "agent.config.network needs probes: set probe.enabled" }}
{{- end }}
{{- toYaml $config }}
{{- end }}

{{- define "restow.probeToken" -}}
{ name: RESTOW_PROBE_TOKEN, valueFrom: { secretKeyRef: { name: {{ .Values.probe.existingSecret | default "restow-probe" | quote }}, key: token } } }
{{- end }}

{{/* Binds roles. Arguments: a name prefix, subjects, roles, and namespaces or ["*"]. */}}
{{- define "restow.bindings" -}}
{{- $scopes := index . 3 }}
{{- range $role := index . 2 }}
{{- range $scope := ternary (list "*") (uniq $scopes) (has "*" $scopes) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ ternary "ClusterRoleBinding" "RoleBinding" (eq (toString $scope) "*") }}
metadata:
  name: {{ index $ 0 }}-{{ $role }}
  {{- if ne (toString $scope) "*" }}
  namespace: {{ quote $scope }}
  {{- end }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: restow-{{ $role }} }
subjects: {{ toJson (index $ 1) }}
{{- end }}
{{- end }}
{{- end }}
