# A reverse proxy in front of the projects blog and wiki.
services:
  proxy:
    image: kontiki/compose-test
    restart: unless-stopped
    command: nginx -e stderr
    tmpfs: /var/lib/nginx
    volumes: [./nginx.conf:/etc/nginx/nginx.conf:ro]
    ports: ["80:80"]
    networks: [web]
networks:
  web: {name: web}
