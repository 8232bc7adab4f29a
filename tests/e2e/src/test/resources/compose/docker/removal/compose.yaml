# What the commands that delete leave of this project. It first runs together with extra.yaml.
services:
  app: &service {image: "localhost/observer:release", restart: always, stop_grace_period: 0s, volumes: ["files:/files:nocopy"]}
  debug: {<<: *service, profiles: [debug], volumes: ["traces:/traces:nocopy"]}
volumes: {files: {}, traces: {}}
