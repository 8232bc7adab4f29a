services:
  extra: {image: "localhost/observer:release", restart: always, stop_grace_period: 0s, volumes: ["records:/records:nocopy"]}
volumes: {records: {}}
