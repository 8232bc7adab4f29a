# Services that exit. Each run of a container adds its name to shared/runs.
x-service: &service
  image: localhost/observer:release
  stop_grace_period: 10s
  volumes: [./shared:/shared]
  entrypoint: [sh, -c, 'echo $$0 >>/shared/runs; echo $$0 has run; eval "$$1"']
services:
  unset: {<<: *service, command: [unset, exit 0]}
  never: {<<: *service, command: [never, exit 3], restart: "no"}
  limited: {<<: *service, command: [limited, exit 1], restart: "on-failure:2"}
  second: {<<: *service, command: [second, '[ $$(grep -c second /shared/runs) -ge 2 ]'], restart: on-failure}
  policy:
    <<: *service
    command: [policy, exit 1]
    restart: always
    deploy: {restart_policy: {condition: on-failure, max_attempts: 1}}
  after: {<<: *service, command: [after, exit 0], depends_on: [never]}
  server:
    <<: *service
    command:
      - server
      - trap 'sleep 2; echo stop >>/shared/order; exit' TERM; echo $$WORD >>/shared/order; httpd -h /www; sleep 9999 & wait
    environment: {WORD: "${WORD:-one}"}
    restart: ${RESTART:-no}
    hostname: mail.example.test
    container_name: Mail_Server
  probed:
    <<: *service
    command: [probed, 'echo "$$2" >/shared/argument; sleep 5', '--password=a $$(b) $$$$']
    healthcheck: {test: [CMD, grep, -qFxe, '--password=a $$(b) $$$$', /shared/argument], interval: 1s}
    profiles: [health]
  sick: {<<: *service, command: [sick, exit 0], healthcheck: {test: [CMD, "false"], interval: 1s}, profiles: [health]}
  waiting: {<<: *service, command: [waiting, exit 0], depends_on: {sick: {condition: service_healthy}}, profiles: [health]}
