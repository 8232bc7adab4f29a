services:
  cache:
    image: cache:$CACHE_TAG
    environment: [CACHE_TAG]
    volumes: [./conf:/conf, store:/store]
volumes:
  store:
