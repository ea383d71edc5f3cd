{{- with include "restow.policyApi" . }}
{{ include "restow.labelled" (list $ (set ($.Files.Get "generated/gate-policy.yaml" | fromYaml) "apiVersion" .)) }}
{{- end }}
