# Joins a network of the project "operated".
x-service: &service
  image: localhost/observer:release
  restart: unless-stopped
  stop_grace_period: 1s
services:
  blog: {<<: *service, container_name: diary, networks: [default, edge]}
  private: *service
networks:
  edge: {external: true}
