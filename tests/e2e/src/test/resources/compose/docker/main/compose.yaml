# Passes --strict, so what its containers observe must be the same as in Docker.
x-service: &service
  image: localhost/observer:release
  restart: unless-stopped
  stop_grace_period: 1s
services:
  plain:
    <<: *service
  web:
    <<: *service
    container_name: site
    hostname: www
    command: [sh, -c, 'echo "$$0" >/tmp/argument; exec httpd -f -p 80 -h /www', '$$(HOME) $$$$']
    user: "1000"
    group_add: ["20"]
    working_dir: /www
    env_file: app.env
    environment: [FROM_IMAGE=replaced, 'LITERAL=$$(HOME) $$$$ a=b', EMPTY=, UNSET, 'SETTING=${SETTING:-one}']
    extra_hosts: [old.example=192.0.2.7]
    ports: ["8080:80"]
    networks: {default: {aliases: [shop]}, back: {}}
  db:
    <<: *service
    command: [sh, -c, 'sleep 2; touch /data/started; httpd -f -p 5432 -h /www; exit 1']
    healthcheck: {test: [CMD, test, -e, /data/started], interval: 1s, retries: 20}
    volumes: [data:/data, seeded:/seed, "bare:/home:nocopy"]
    networks: [back]
  migrate:
    <<: *service
    restart: "no"
    command: [sh, -c, 'ls /data >/data/seen; echo run >>/data/runs']
    volumes: [data:/data]
    networks: [back]
    depends_on: {db: {condition: service_healthy}}
  files:
    <<: *service
    read_only: true
    healthcheck: {disable: true} # The image's check writes a file.
    user: root:staff
    tmpfs: /scratch:size=1m
    shm_size: 8m
    volumes: ["./app.env:/app.env:ro", ./shared:/shared, bound:/seed, "data:/data:ro"]
    secrets: [password]
    configs: [{source: motd, target: /etc/motd}]
    depends_on: {migrate: {condition: service_completed_successfully}}
  limited:
    <<: *service
    command: httpd -f
    init: true
    tty: true
    user: "1234:5678"
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE]
    security_opt: [no-new-privileges]
    sysctls: [net.ipv4.tcp_syncookies=0]
    mem_limit: 64m
    cpus: 0.5
  sick:
    <<: *service
    healthcheck: {test: [CMD, test, "!", -e, /tmp/sick], interval: 1s, retries: 1}
    ports: ["8081:80"]
  pulled:
    <<: *service
    image: 127.0.0.1:5000/observer:latest
  latest:
    <<: *service
    image: 127.0.0.1:5000/observer:always
    pull_policy: always
networks:
  back: {internal: true}
volumes:
  data: {}
  seeded: {}
  bare: {}
  bound: {driver: local, driver_opts: {type: none, o: bind, device: ./bound}}
secrets:
  password: {file: app.env}
configs:
  motd: {file: motd}
