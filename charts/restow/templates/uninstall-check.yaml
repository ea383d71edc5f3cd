{{- /* Without its roles, nothing could end a run. Helm prints only the name of a hook that fails, so the name has the remedy. */}}
{{- /* If only administrators can start a run, the hook is left out, so that a release with a wrong image can be removed. */}}
{{- if or (ne (include "restow.mode" .) "report") .Values.operators }}
apiVersion: batch/v1
kind: Job
metadata:
  name: restow-abort-any-run-before-uninstall
  namespace: {{ .Release.Namespace }}
  labels: {{ include "restow.labels" (list $) }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      # A mesh's sidecar would keep the Job from ending.
      labels: {{ include "restow.labels" (list $ (dict "app.kubernetes.io/name" "restow-uninstall" "sidecar.istio.io/inject" "false")) }}
      annotations: { linkerd.io/inject: disabled }
    spec:
      serviceAccountName: restow-sweeper
      restartPolicy: Never
      {{- include "restow.pod" $ | nindent 6 }}
      containers:
        - name: restow
          {{- include "restow.program" $ | nindent 10 }}
          args: [uninstall, --check]
          resources: {{ toJson .Values.sweeper.resources }}
{{- end }}
