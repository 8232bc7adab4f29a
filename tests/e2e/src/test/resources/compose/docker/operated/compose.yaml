# For exec, run and the other commands that operate a project. Each start of a container adds a line to shared/starts.
x-service: &service
  image: localhost/observer:release
  restart: unless-stopped
  stop_grace_period: 20s
  volumes: [./shared:/shared]
  command:
    - sh
    - -c
    - trap 'echo $$NAME >>/shared/stops; exit' TERM; echo $$NAME >>/shared/starts; echo $$NAME is up; httpd -h /www; sleep 9999 & wait
services:
  app:
    <<: *service
    environment: {NAME: app}
    ports: ["8090:80"]
    networks: {default: {}, edge: {aliases: [front]}}
    depends_on: {db: {condition: service_healthy, restart: true}}
  db:
    <<: *service
    environment: {NAME: db}
    volumes: [./shared:/shared, data:/data]
    healthcheck: {test: [CMD, pidof, httpd], interval: 1s, retries: 20}
  worker:
    <<: *service
    environment: {NAME: worker}
    networks: [default, edge]
  replica:
    <<: *service
    restart: ${RESTART:-no}
    volumes: []
    stop_grace_period: 1s
    command: sleep 9999
    profiles: [tools]
  stubborn:
    <<: *service
    command: sleep 9999
    stop_grace_period: 60s
    profiles: [tools]
  tool:
    <<: *service
    entrypoint: [echo, entrypoint]
    command: [default]
    profiles: [tools]
  pulled:
    <<: *service
    image: 127.0.0.1:5000/observer:latest
    profiles: [tools]
  absent:
    <<: *service
    image: 127.0.0.1:5000/absent:latest
    profiles: [tools]
  built:
    build: image
    profiles: [tools]
networks:
  edge: {name: edge}
volumes: {data: {}}
