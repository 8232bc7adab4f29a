package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.apiserver.conformance.TestCsrs;

/** Runs {@code verbs.script}, whose header describes its syntax. Single use. */
final class KubectlScript {
  private static final Pattern VARIABLE = Pattern.compile("(\\w+) = (.*)");
  private static final Pattern SINCE = Pattern.compile("1\\.(\\d+)\\+ (.*)");

  private final KubectlRunner kubectl;
  private final int minor;
  private final Map<String, String> variables = new HashMap<>();
  private final Map<String, String> files = new HashMap<>();
  private final List<String> failures = new ArrayList<>();

  /**
   * @param minor the minor version of kubectl
   */
  KubectlScript(KubectlRunner kubectl, int minor) {
    this.kubectl = kubectl;
    this.minor = minor;
  }

  /** Returns the lines of the script. */
  private static List<String> lines() throws IOException {
    try (InputStream script = KubectlScript.class.getResourceAsStream("verbs.script")) {
      return new String(script.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  /** Returns the commands of the script, without their prefixes and expectations. */
  static List<String> commands() throws IOException {
    List<String> all = lines();
    return all.subList(all.indexOf("== end") + 1, all.size()).stream()
        .filter(line -> !line.isBlank())
        .map(line -> line.replaceFirst("^(! |\\w+ = |1\\.\\d+\\+ )", ""))
        .toList();
  }

  /** Runs the script and returns the failed steps with kubectl's output. */
  List<String> run() throws Exception {
    variables.put("namespace", kubectl.namespace());
    variables.put("request", TestCsrs.request());
    String file = "";
    for (String line : lines()) {
      if (line.startsWith("== ")) {
        file = line.substring(3).replace("end", "");
      } else if (!file.isEmpty()) {
        files.merge(file, line + "\n", String::concat);
      } else if (!line.isBlank() && !line.startsWith("#")) {
        step(line);
      }
    }
    return failures;
  }

  private void step(String line) throws Exception {
    Matcher since = SINCE.matcher(line);
    Matcher keeps = VARIABLE.matcher(line);
    if (since.matches()) {
      if (minor >= Integer.parseInt(since.group(1))) {
        step(since.group(2));
      }
    } else if (keeps.matches()) {
      variables.put(keeps.group(1), command(keeps.group(2)).ok().output().strip());
    } else {
      boolean fails = line.startsWith("! ");
      String[] parts = substitute(fails ? line.substring(2) : line).split(" \\| ?");
      KubectlRunner.Result run = command(parts[0]);
      List<String> missing =
          Arrays.stream(parts).skip(1).filter(part -> !run.output().contains(part)).toList();
      if (fails == (run.code() == 0) || !missing.isEmpty()) {
        failures.add(line + "\n  said with code " + run.code() + ": " + run.output().strip());
      }
    }
  }

  private String substitute(String text) {
    String substitute = text;
    for (Map.Entry<String, String> each : variables.entrySet()) {
      substitute = substitute.replace("${" + each.getKey() + "}", each.getValue());
    }
    return substitute;
  }

  private KubectlRunner.Result command(String command) throws Exception {
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.writeString(kubectl.directory().resolve(file.getKey()), substitute(file.getValue()));
    }
    List<String> words = new ArrayList<>();
    for (String word : command.strip().split(" ")) {
      words.add(word.startsWith("--schedule") ? word.replace('_', ' ') : word);
    }
    return kubectl.run(words.toArray(String[]::new));
  }
}
