apiVersion: v2
name: restow
description: The Restow sweeper, agent and server
type: application
version: 0.20.0
appVersion: 0.20.0
kubeVersion: '>=1.27.0-0'
