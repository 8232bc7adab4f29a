package kontiki.orchestrator.compose;

import java.util.List;
import java.util.Optional;
import kontiki.base.files.ClassPathText;

/** Explains the commands and options that Docker Compose has and Kontiki lacks. */
final class DockerOnlyArguments {
  private DockerOnlyArguments() {}

  /** Returns the message for an argument of a command, if Docker Compose has it. */
  static Optional<String> explain(String command, String argument) {
    return ClassPathText.lines(DockerOnlyArguments.class, "docker-only.txt").stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split(" ", 3))
        .filter(entry -> lists(entry[0], command) && lists(entry[1], argument))
        .findFirst()
        .map(entry -> "Docker Compose's '%s' is not supported: %s".formatted(argument, entry[2]));
  }

  private static boolean lists(String list, String word) {
    return List.of(list.split(",", -1)).contains(word);
  }
}
