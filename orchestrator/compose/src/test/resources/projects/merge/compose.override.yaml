services:
  web:
    build: {target: dev}
    command: third
    environment: {C: override}
    ports: ["80:80", "81:80"]
    expose: !override [2]
    dns: !reset []
    cap_add: [NET_ADMIN, SYS_TIME]
    volumes: [./two:/data]
    healthcheck: {test: [CMD, two]}
---
services:
  worker:
    user: "1000"
