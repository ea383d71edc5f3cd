{{- with include "restow.policyApi" . }}
{{ set ($.Files.Get "generated/gate-policy.yaml" | fromYaml) "apiVersion" . | toYaml }}
{{- end }}
