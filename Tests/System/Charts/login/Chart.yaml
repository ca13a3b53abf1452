apiVersion: v2
name: login
description: Generates a password at its installation, and looks it up at each upgrade.
version: 0.1.0
