package kontiki.orchestrator.compose.translate;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.compose.load.ComposeNode;

/** Reports text that only Docker gives a meaning: Swarm's templates and generated DNS names. */
final class DockerOnlyValues {
  /** Other Go templates are for the application, and stay as they are. */
  private static final Pattern SWARM_TEMPLATE =
      Pattern.compile(
          "\\{\\{[^{}]{0,200}?\\.(Service\\.(ID|Name|Labels)|Node\\.(ID|Hostname|Platform)|Task\\.(ID|Name|Slot))");

  private static final String NAME = "([\\w.-]{1,100}?)";

  private DockerOnlyValues() {}

  static void report(ServiceContext service) {
    Diagnostics diagnostics = service.diagnostics();
    Stream.of(
            service.get("environment").entries().values().stream(),
            Stream.of(service.get("hostname")),
            service.get("volumes").items().stream()
                .flatMap(mount -> Stream.of(mount.get("source"), mount.get("target"))))
        .flatMap(values -> values)
        .filter(DockerOnlyValues::isTemplate)
        .forEach(value ->
            diagnostics.warn(
                value, "Swarm's templates are not expanded; define one service for each value"));
    for (ComposeNode mount : service.get("volumes").items()) {
      ComposeNode name =
          service.project().model().get("volumes", mount.get("source").text(), "name");
      if (isTemplate(name) && service.replicas() > 1) {
        diagnostics.refuse(
            name,
            "all replicas would share one volume, because Swarm's templates are not expanded;"
                + " define one service for each replica");
      } else if (isTemplate(name)) {
        diagnostics.warn(name, "Swarm's templates are not expanded");
      }
    }
    reportGeneratedNames(service);
  }

  private static boolean isTemplate(ComposeNode value) {
    return SWARM_TEMPLATE.matcher(value.text()).find();
  }

  /** Finds PROJECT_SERVICE_1 of Docker Compose 1, and tasks.SERVICE of Swarm. */
  private static void reportGeneratedNames(ServiceContext service) {
    Pattern generated =
        Pattern.compile(
            "(?<![\\w.-])(?:%1$s_%2$s_[0-9]+|tasks\\.(?:%1$s_)?%2$s)(?![\\w.-])"
                .formatted(Pattern.quote(service.project().name()), NAME));
    Stream.of(
            service.get("environment").entries().values(),
            service.get("command").items(),
            service.get("entrypoint").items())
        .flatMap(values -> values.stream())
        .forEach(value -> {
          for (Matcher name = generated.matcher(value.text()); name.find(); ) {
            String other = name.group(name.group(1) == null ? 2 : 1);
            if (service.project().allServices().get(other).isSet()) {
              service
                  .diagnostics()
                  .warn(
                      value,
                      "the name %s does not resolve; use %s"
                          .formatted(name.group(), ObjectNames.dnsLabel(other)));
            }
          }
        });
  }
}
