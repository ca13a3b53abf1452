apiVersion: v2
name: shop
description: A small program with its settings, for tests of what Helm does.
version: 0.1.0
