# The short and long forms of each key.
version: "3.9"
x-defaults: &defaults
  image: app:1
  restart: no
services:
  web:
    <<: *defaults
    x-note: free text
    command: serve --title "two words" 'a $$b' c\ d "" "e\nf" $$(g h) 2>dropped
    entrypoint: ""
    environment: {COUNT: 10, RATIO: 1.10, OCTAL: 010, FLAG: True, WORD: no, EMPTY: "", UNSET: null, HEX: 0x1f, BIG: 1_000}
    labels: [a=b=c, bare]
    ports:
      - 22:22
      - 3000
      - 127.0.0.1:8001:8001
      - "[::1]:6001:6001/udp"
      - 127.0.0.1::5000
      - 9090-9091:8080-8081
      - 7000-7010:70
      - {target: "81", published: 8081, mode: host}
    expose: [90, 91-92/udp]
    volumes:
      - data:/data/:nocopy
      - ./html/:/html:ro,z
      - /etc/ssl/:/ssl:rshared
      - /cache
      - {type: bind, source: new, target: /new, bind: {create_host_path: true}}
      - {type: tmpfs, target: /scratch, tmpfs: {size: 1m, mode: 0700}}
      - {type: bind, source: html, target: /long, read_only: false, bind: {create_host_path: false}}
    tmpfs: /run:size=1m
    shm_size: 64mb
    mem_limit: 1.5g
    cpus: "0.5"
    privileged: false
    tty: "true"
    init: false
    dns: 192.0.2.1
    extra_hosts: ["one:192.0.2.2", "two=[::1]"]
    sysctls: [net.core.somaxconn=1024]
    ulimits: {nproc: 100, nofile: {soft: 1, hard: 2}}
    devices: [/dev/null:/dev/void]
    group_add: [10]
    stop_grace_period: 90s
    healthcheck: {test: exit 0, interval: 1500ms, retries: "2"}
    links: [db:database]
    depends_on: [worker]
    networks: {front: {aliases: [www]}, default: null}
    secrets: [token, {source: token, target: /run/secrets/token}, {source: token, target: other, mode: 0440, uid: "1"}]
    configs: [site]
    logging: {driver: local, options: {max-file: 3}}
  db:
    build: {args: [A=1, MISSING], secrets: [token]}
    networks: [front]
    deploy:
      replicas: 0
      update_config: {parallelism: 0, delay: 60s, order: start-first}
      restart_policy: {condition: on-failure, max_attempts: 3}
      placement: {constraints: [node.role == worker], preferences: [{spread: node.labels.zone}]}
      resources:
        limits: {cpus: "1", memory: 50M}
        reservations: {devices: [{capabilities: [gpu], count: all}]}
  worker:
    <<: [{image: worker:1}, *defaults]
    network_mode: host
    deploy: {mode: global}
  debug:
    image: debug:1
    profiles: [debug]
networks:
  front: {internal: true}
  unused:
volumes:
  data: {external: true}
  unused:
secrets:
  token: {file: token.txt}
configs:
  site: {content: "a $$b"}
