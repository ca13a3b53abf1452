apiVersion: v1
kind: Pdo
metadata: {name: a}
