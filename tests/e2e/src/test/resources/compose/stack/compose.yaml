# A Swarm stack. The image kontiki/kubia is made from Debian's busybox.
version: "3.8"
services:
  web:
    image: kontiki/kubia
    entrypoint: [sh, -ec, 'echo ${RELEASE:-one} | cat /greeting - >/www/index.html; exec httpd -f -p ${LISTEN:-8080} -h /www']
    init: true
    tmpfs: /www
    configs: [greeting]
    ports: ["80:8080"]
    networks: [front]
    healthcheck:
      test: wget -q -O /dev/null http://127.0.0.1:8080/
      interval: 1s
      timeout: 3s
      retries: 2
    deploy:
      replicas: 2
      update_config: {parallelism: 1, order: start-first, failure_action: rollback}
      placement:
        constraints: [node.platform.os == linux]
  agent:
    image: kontiki/kubia
    entrypoint: [sleep, "3600"]
    init: true
    networks: [front]
    deploy: {mode: global}
networks:
  front: {driver: overlay}
configs:
  greeting: {file: ./greeting.txt}
