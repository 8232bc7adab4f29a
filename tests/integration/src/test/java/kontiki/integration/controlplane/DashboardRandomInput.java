package kontiki.integration.controlplane;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;

/** Generates the parameters and paths of the dashboard's fuzz test. */
final class DashboardRandomInput {
  private DashboardRandomInput() {}

  /** Changes a few fields of a valid request, so that the rest of it passes the first checks. */
  static JsonObject request(Random random, JsonObject valid) {
    JsonObject request =
        valid
            .put(
                "resource",
                pick(
                    random,
                    List.of(
                        "configmaps",
                        "configmaps",
                        "pods",
                        "nodes",
                        "namespaces",
                        "deployments.apps")))
            .put("name", pick(random, List.of("web", "web", "kn1", "default")))
            .put(
                "action",
                pick(random, List.of("scale", "restart", "delete", "cordon", "edit", "undo")));
    List<String> fields =
        List.of(
            "resource",
            "namespace",
            "name",
            "labels",
            "search",
            "sort",
            "offset",
            "limit",
            "container",
            "action",
            "fingerprint",
            "replicas",
            "yaml",
            "revision",
            "reveal");
    for (int changes = random.nextInt(4); changes > 0; changes--) {
      request.put(
          pick(random, fields),
          pick(
              random,
              List.<Object>of(text(random), text(random), random.nextLong(), true, List.of())));
    }
    return request;
  }

  static String text(Random random) {
    List<String> pieces =
        List.of(
            "",
            "/",
            "..",
            "%",
            "%2f",
            "%zz",
            "?",
            "#",
            "&",
            "=",
            " ",
            "\r\n",
            "\0",
            "\"",
            "\\",
            "(",
            "[",
            "{",
            "*",
            ",",
            "!",
            ": ",
            "-1",
            "1",
            "9".repeat(20),
            "中",
            "😀",
            "web",
            ".js",
            "a".repeat(300));
    return Stream.generate(() -> pick(random, pieces))
        .limit(random.nextInt(1, 4))
        .collect(Collectors.joining());
  }

  static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
