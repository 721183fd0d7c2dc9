apiVersion: v2
name: statefulset-chart
description: A StatefulSet on which you can rehearse docs/guides/migration.md.
version: 1.0.0
