services:
  app:
    image: kontiki/kubia
    restart: unless-stopped
    stop_grace_period: 1s
    networks: {web: {aliases: [wiki]}}
networks:
  web: {external: true}
