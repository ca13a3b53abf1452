replicas: 1
color: blue
# Whether the shop is announced: a file that comes and goes with an upgrade.
isAnnounced: false
