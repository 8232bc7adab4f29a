package kontiki.node.setup.cli.componentflags;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.node.kubelet.settings.KubeletSetting;
import kontiki.orchestrator.api.value.GoDuration;

/**
 * A Kubernetes flag that is not an option of Kontiki's command: an entry of kubernetes-flags.txt,
 * or of the kubelet's own table.
 *
 * @param name including the dashes
 * @param isBoolean whether it takes a value only after {@code =}, and means true without one
 * @param values the values that match what Kontiki does anyway
 */
record UnimplementedFlag(String name, boolean isBoolean, List<String> values, Group group) {
  /** The commands that a flag belongs to, and how and why they do not apply it. */
  record Group(List<String> commands, boolean isRefused, String reason) {}

  /** Returns the flags of one command. */
  static List<UnimplementedFlag> of(String command) {
    if (!command.equals("kubelet")) {
      return all().stream().filter(flag -> flag.group.commands.contains(command)).toList();
    }
    return KubeletSetting.ALL.stream()
        .filter(row -> !row.isImplemented() && !row.flag().isEmpty())
        .map(row -> {
          boolean isRefused = row.group().status() == KubeletSetting.Status.REFUSED;
          Group group = new Group(List.of(command), isRefused, row.group().text());
          return new UnimplementedFlag(row.flag(), row.isBoolean(), row.values(), group);
        })
        .toList();
  }

  /** Returns all entries, in the order of the file. */
  static List<UnimplementedFlag> all() {
    List<UnimplementedFlag> flags = new ArrayList<>();
    GroupedWords.read("kubernetes-flags.txt")
        .forEach((heading, words) -> {
          String[] columns = heading.split(" \\| ", 3);
          Group group =
              new Group(List.of(columns[0].split(" ")), !columns[1].equals("ignored"), columns[2]);
          words.forEach(word -> flags.add(parse(word, group)));
        });
    return flags;
  }

  private static UnimplementedFlag parse(String word, Group group) {
    String[] parts = word.split("=", 2);
    return new UnimplementedFlag(
        "--" + parts[0].replace("?", ""),
        parts[0].endsWith("?"),
        parts.length == 1 ? List.of() : List.of(parts[1].split("\\|")),
        group);
  }

  /**
   * Returns the warning for a value, if it needs one. An empty value means that the flag is unset.
   *
   * @throws IllegalArgumentException if the flag is refused with this value
   */
  Optional<String> check(String value) {
    Long nanos = GoDuration.parse(value);
    if (value.isEmpty()
        || values.stream()
            .anyMatch(each ->
                each.equals(value) || (nanos != null && nanos.equals(GoDuration.parse(each))))) {
      return Optional.empty();
    }
    if (group.isRefused()) {
      String except = values.isEmpty() ? "" : " except as " + name + "=" + values.getFirst();
      throw new IllegalArgumentException(
          name + " is not supported" + except + ": " + group.reason());
    }
    return Optional.of(name + " has no effect: " + group.reason());
  }
}
