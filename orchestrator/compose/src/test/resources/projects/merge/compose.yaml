include: [cache/compose.yaml]
services:
  web:
    extends: {file: common/base.yaml, service: base}
    command: [first, second]
    environment: [B=web, C=web]
    ports: ["80:80"]
    expose: [1]
    dns: [192.0.2.1]
    cap_add: [NET_ADMIN]
    volumes: [./one:/data]
    healthcheck: {test: [CMD, one], retries: 2}
    depends_on: {cache: {condition: service_healthy}}
  worker:
    extends: web
    ports: !reset []
