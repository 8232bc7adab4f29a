package kontiki.orchestrator.compose.load;

import java.util.List;

/** Removes empty values from a merged model, and adds the defaults that Docker Compose prints. */
final class ModelDefaults {
  static final List<String> RESOURCE_SECTIONS =
      List.of("networks", "volumes", "secrets", "configs");

  private ModelDefaults() {}

  static ComposeNode apply(ComposeNode merged) {
    String project = merged.get("name").text();
    ComposeNode model =
        merged
            .without("version")
            .map((key, section) ->
                KeySchema.ROOT
                    .child(key)
                    .map(schema -> removeEmpty(section, schema))
                    .orElse(section));
    model =
        model.with(
            "networks",
            model
                .get("networks")
                .withDefaultMap("default")
                .map((_, network) -> network.withDefaultMap("ipam")));
    for (String section : RESOURCE_SECTIONS) {
      model =
          model.update(
              section,
              resources ->
                  resources.map((key, resource) ->
                      resource.withDefault(
                          "name", resource.get("external").isTrue() ? key : project + "_" + key)));
    }
    return model.update("services", services -> services.map((_, service) -> service(service)));
  }

  private static ComposeNode removeEmpty(ComposeNode node, KeySchema schema) {
    if (schema.children().isEmpty()) {
      return node;
    }
    return node.filter((key, child) ->
            schema.children().containsKey("*")
                || schema.child(key).filter(type -> !isEmpty(child, type)).isPresent())
        .map((key, child) -> removeEmpty(child, schema.child(key).orElseThrow()));
  }

  private static boolean isEmpty(ComposeNode node, KeySchema schema) {
    return !node.isSet()
        || switch (schema.type()) {
          case "words" -> false;
          case "flag" -> node.isFalse();
          case "bytes", "number" -> node.text().equals("0");
          case "variables", "pairs", "names", "dependencies" -> node.entries().isEmpty();
          default -> node.is("") || (node.isList() && node.items().isEmpty());
        };
  }

  private static ComposeNode bind(ComposeNode options) {
    return options.get("create_host_path").isTrue() ? options.without("create_host_path") : options;
  }

  private static ComposeNode service(ComposeNode original) {
    ComposeNode service =
        original
            .with("command", original.get("command"))
            .with("entrypoint", original.get("entrypoint"));
    if (!service.get("network_mode").isSet()) {
      service = service.withDefault("networks", service.get("networks").with("default", null));
    }
    for (ComposeNode link : service.get("links").items()) {
      service =
          service.with(
              "depends_on",
              service
                  .get("depends_on")
                  .withDefault(link.text().split(":", 2)[0], link.with("restart", true)));
    }
    return service
        .update(
            "depends_on",
            all ->
                all.map((_, dependency) ->
                    dependency
                        .withDefault("condition", "service_started")
                        .withDefault("required", true)))
        .update(
            "build",
            build ->
                build.get("dockerfile_inline").isSet()
                    ? build
                    : build.withDefault("dockerfile", "Dockerfile"))
        .update("volumes", all -> all.map((_, mount) -> mount.update("bind", ModelDefaults::bind)))
        .update("deploy", deploy -> deploy.withDefaultMap("resources").withDefaultMap("placement"))
        .update(
            "secrets",
            all ->
                all.map((_, secret) ->
                    secret.withDefault(
                        "target", "/run/secrets/" + secret.require("source").text())));
  }
}
