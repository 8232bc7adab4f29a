# A built image, and Redis on a port that is bound to loopback.
services:
  web:
    build:
      context: app
      args: [UNIT]
    init: true
    ports: ["8000:8080"]
    volumes: [pages:/www] # filled from the image
    depends_on: [redis]
  redis:
    image: kontiki/compose-test
    container_name: cache
    command: redis-server --protected-mode no --save ""
    ports: ["127.0.0.1:6379:6379"]
volumes:
  pages:
