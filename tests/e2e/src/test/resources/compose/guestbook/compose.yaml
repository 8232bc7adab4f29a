# nginx, PHP and PostgreSQL. The migration fails unless the services start in order.
x-client: &client
  image: kontiki/compose-test
  secrets: [db-password]
  environment: {PGHOST: db, PGUSER: app, PGDATABASE: postgres}
services:
  proxy:
    image: kontiki/compose-test
    restart: unless-stopped
    command: nginx -e stderr
    tmpfs: /var/lib/nginx
    volumes: [./nginx.conf:/etc/nginx/nginx.conf:ro]
    ports: ["8080:80"]
    networks: [front]
    depends_on: [app]
  app:
    <<: *client
    restart: unless-stopped
    command: php8.2 -d extension=pgsql -S 0.0.0.0:9000 -t /site
    init: true
    volumes: [./site:/site:ro]
    networks: [front, back]
    depends_on:
      migrate: {condition: service_completed_successfully}
  migrate:
    <<: *client
    command: sh -c 'PGPASSWORD=$$(cat /run/secrets/db-password) /usr/lib/postgresql/15/bin/psql -c "create table if not exists guests (name text)"'
    networks: [back]
    depends_on:
      db: {condition: service_healthy}
  db:
    image: kontiki/compose-test
    restart: unless-stopped
    user: "1000:1000"
    working_dir: /usr/lib/postgresql/15/bin
    command:
      - sh
      - -ec
      - |
        if [ ! -d $$PGDATA ]; then
          ./initdb --no-sync --pwfile /run/secrets/db-password
          echo 'host all all all scram-sha-256' >$$PGDATA/pg_hba.conf
        fi
        exec ./postgres -h '*' -k /tmp
    environment: [PGDATA=/data/pg]
    secrets: [db-password]
    volumes: [db_data:/data]
    networks: [back]
    healthcheck:
      test: [CMD, /usr/lib/postgresql/15/bin/pg_isready, -h, 127.0.0.1]
      interval: 1s
networks:
  front:
  back: {internal: true}
volumes:
  db_data:
secrets:
  db-password: {environment: DB_PASSWORD}
