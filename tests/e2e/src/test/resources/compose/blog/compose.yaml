# PHP and PostgreSQL. The table exists only after 'run --rm app psql'.
services:
  app:
    image: kontiki/compose-test
    container_name: blog
    restart: unless-stopped
    command: php8.2 -d extension=pgsql -S 0.0.0.0:9000 /index.php
    init: true
    environment: {PGHOST: db, PGUSER: app, PGDATABASE: postgres, PATH: "/usr/lib/postgresql/15/bin:/usr/local/bin:/usr/bin:/bin"}
    volumes: [./index.php:/index.php:ro]
    networks: [default, web]
    depends_on:
      db: {condition: service_healthy}
  db:
    image: kontiki/compose-test
    restart: unless-stopped
    command:
      - sh
      - -ec
      - |
        if [ ! -d $$PGDATA ]; then
          su -m app -c 'initdb --no-sync'
          echo 'host all all all trust' >>$$PGDATA/pg_hba.conf
        fi
        exec su -m app -c 'exec postgres -h \* -k /tmp'
    environment: {PGDATA: /data/pg, PGHOST: /tmp, PATH: "/usr/lib/postgresql/15/bin:/usr/local/bin:/usr/bin:/bin"}
    volumes: [data:/data]
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1]
      interval: 1s
networks:
  web: {external: true}
volumes:
  data:
