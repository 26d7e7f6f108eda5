# Chart metadata and the default image version.
apiVersion: v2
name: longbow
description: A longbow-mesh cluster, SWIM gossip membership and a consistent-hash ring, as a StatefulSet.
type: application
version: 0.17.0
appVersion: "0.17.0"
kubeVersion: ">=1.25.0-0"
keywords: [swim, gossip, membership, failure-detection, serf, memberlist]
annotations:
  artifacthub.io/license: Apache-2.0
