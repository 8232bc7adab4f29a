services:
  base:
    build: ./src
    environment: {A: base, B: base}
    volumes: [./conf:/conf]
