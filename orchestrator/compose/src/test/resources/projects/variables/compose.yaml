name: shop-${MISSING:-test}
services:
  app:
    image: app:$TAG
    profiles: [extra]
    env_file: [app.env, {path: absent.env, required: false}, {path: raw.env, format: raw}]
    environment:
      - OVERRIDDEN=inline
      - NULLED
      - EXPORTED
      - SINGLE
      - DOUBLE
      - LINES
      - COLON
      - DERIVED
      - WINDOWS
      - UNICODE
      - DEFAULTS=${EMPTY:-a}|${EMPTY-b}|${MISSING-c}|${TAG:+d}|${EMPTY:+e}|${EMPTY+f}|${EMPTY?g}
      - NESTED=${MISSING:-${EMPTY:-${TAG}}}|${TAG:-${MISSING:?unused}}
      - BRACES=${MISSING:-{"a":1}}|${TAG:-{b}}
      - DOLLARS=$$TAG $$$TAG 5$ $1 $(date)
      - PROJECT=$COMPOSE_PROJECT_NAME
    deploy:
      replicas: ${REPLICAS:-2}
