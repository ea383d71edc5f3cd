{{- range list "admissionregistration.k8s.io/v1" "admissionregistration.k8s.io/v1beta1" }}
{{- if $.Capabilities.APIVersions.Has (printf "%s/MutatingAdmissionPolicy" .) }}
{{ set ($.Files.Get "generated/gate-policy.yaml" | fromYaml) "apiVersion" . | toYaml }}
{{- break }}
{{- end }}
{{- end }}
