apiVersion: v2
name: overtime
description: A cluster of game servers built with Overtime, from your own game's image
type: application
version: 0.3.2
kubeVersion: ">=1.30.0-0" # for the sleep action of preStop
