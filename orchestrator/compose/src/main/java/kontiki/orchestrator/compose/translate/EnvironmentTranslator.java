package kontiki.orchestrator.compose.translate;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;

/**
 * Stores a service's environment in a Secret, together with each command that seems to contain a
 * password. Not thread-safe.
 */
final class EnvironmentTranslator {
  private static final Pattern SECRET_VARIABLE =
      Pattern.compile("(?i)(PASS(WD|WORD|PHRASE)?|SECRET|TOKEN|KEY|_PWD?)$");

  private static final Pattern SECRET_ARGUMENT =
      Pattern.compile("(?i)(pass(wd|word)?|secret|token)[= ]|://[^/@: ]*+:[^/@ ]++@");

  /** Shorter values would match parts of any command. */
  private static final int MIN_SECRET_LENGTH = 4;

  private final Map<String, String> variables = new TreeMap<>();
  private final List<String> secretValues;
  private int words;

  private EnvironmentTranslator(ServiceContext service) {
    service
        .get("environment")
        .entries()
        .forEach((name, value) -> {
          if (!Names.relaxedEnvVarName(name).isEmpty()) {
            service
                .diagnostics()
                .refuse(value, "a variable name must consist of printable ASCII characters");
          } else if (value.isSet()) {
            variables.put(name, value.text());
          }
        });
    secretValues =
        Stream.of(variables, service.project().variables())
            .flatMap(all -> all.entrySet().stream())
            .filter(variable -> SECRET_VARIABLE.matcher(variable.getKey()).find())
            .map(Map.Entry::getValue)
            .filter(value -> value.length() >= MIN_SECRET_LENGTH)
            .toList();
  }

  /**
   * Completes a container that has all of its commands, and returns its Secret if it needs one.
   *
   * @param others the service's other objects so far
   */
  static Optional<ProjectObject> translate(
      ServiceContext service, JsonObject container, List<ProjectObject> others) {
    EnvironmentTranslator translator = new EnvironmentTranslator(service);
    translator.hideCommands(container);
    if (translator.variables.isEmpty()) {
      return Optional.empty();
    }
    JsonObject data = new JsonObject();
    Map<String, String> keys = new LinkedHashMap<>();
    translator.variables.forEach((name, value) -> {
      // A Secret's keys allow fewer characters than the names of variables.
      String key = name.matches("\\w{1,253}") ? name : "variable-" + keys.size();
      keys.put(name, key);
      data.put(key, Base64.getEncoder().encodeToString(value.getBytes(UTF_8)));
    });
    ProjectObject secret = ServiceSecrets.create(service, "environment", data, others);
    keys.forEach((name, key) -> {
      JsonObject source =
          JsonObject.of("secretKeyRef", JsonObject.of("name", secret.name(), "key", key));
      container.ensureList("env").add(JsonObject.of("name", name, "valueFrom", source));
    });
    return Optional.of(secret);
  }

  private void hideCommands(JsonObject container) {
    for (String field : List.of("command", "args")) {
      List<String> names = store(unescape(container.strings(field)));
      if (!names.isEmpty()) {
        container.put(field, names.stream().map(name -> "$(" + name + ")").toList());
      }
    }
    JsonObject probe = container.objectOrEmpty("readinessProbe", "exec");
    runWithShell(probe, store(unescape(probe.strings("command"))));
    for (String field : List.of("postStart", "preStop")) {
      JsonObject hook = container.objectOrEmpty("lifecycle", field, "exec");
      runWithShell(hook, store(hook.strings("command")));
    }
  }

  /** The kubelet does not expand the values of Secrets in probes and hooks. */
  private static void runWithShell(JsonObject exec, List<String> names) {
    if (!names.isEmpty()) {
      String line =
          names.stream().map(name -> "\"$" + name + "\"").collect(Collectors.joining(" "));
      exec.put("command", List.of("/bin/sh", "-c", "exec " + line));
    }
  }

  /** Reverses {@link ContainerTranslator#escape}. */
  private static List<String> unescape(List<String> command) {
    return command.stream().map(word -> word.replace("$$", "$")).toList();
  }

  /** Returns a new variable for each word of a command with a password, and none for another. */
  private List<String> store(List<String> command) {
    String line = String.join(" ", command);
    List<String> names = new ArrayList<>();
    if (SECRET_ARGUMENT.matcher(line).find() || secretValues.stream().anyMatch(line::contains)) {
      for (String word : command) {
        names.add("KONTIKI_ARGUMENT_" + words++);
        variables.put(names.getLast(), word);
      }
    }
    return names;
  }
}
