apiVersion: v2
name: storefront
description: A workload with the objects around it that a typical chart has.
version: 0.1.0
