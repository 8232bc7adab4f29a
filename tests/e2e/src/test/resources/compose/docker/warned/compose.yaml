# Keys that need more than Kubernetes has. "once" is a Job, because it has no restart policy.
x-service: &service
  image: localhost/observer:release
  restart: unless-stopped
  stop_grace_period: 1s
services:
  my_db:
    <<: *service
    ports: ["127.0.0.1:8082:80"]
    ulimits: {nofile: 123}
    volumes: [/cache]
    environment: ["PEER=warned-once-1"]
    tmpfs: /scratch:noexec
  once:
    image: localhost/observer:release
    stop_grace_period: 1s
    stop_signal: SIGUSR1
    command: [sh, -c, 'trap "echo USR1 >/shared/signal" USR1; trap "echo TERM >/shared/signal" TERM; sleep 3600 & wait']
    volumes: [./shared:/shared]
