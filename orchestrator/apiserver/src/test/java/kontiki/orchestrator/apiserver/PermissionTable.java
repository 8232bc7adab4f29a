package kontiki.orchestrator.apiserver;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;

/**
 * The permissions of Kubernetes' built-in roles, loaded from {@code rights.txt}, which describes
 * its own format.
 */
final class PermissionTable {
  private static final Map<Character, String> LETTERS =
      Map.of(
          'g',
          "get",
          'l',
          "list",
          'w',
          "watch",
          'c',
          "create",
          'u',
          "update",
          'p',
          "patch",
          'd',
          "delete",
          'D',
          "deletecollection");
  private static final String ALL = "*";

  /**
   * One permission to check.
   *
   * @param resource the resource with an optional {@code /subresource}, or a non-resource URL
   * @param name an object name; empty for any
   */
  record Cell(String verb, String group, String resource, String name) {
    boolean isPath() {
      return resource.startsWith("/");
    }

    @Override
    public String toString() {
      String of = group.isEmpty() ? "" : "." + group;
      return verb + " " + resource + of + (name.isEmpty() ? "" : " " + name);
    }
  }

  /** One line of the table, which allows every combination of its values. */
  private record Line(List<String> verbs, List<String> groups, List<String> resources) {
    boolean allows(Cell cell) {
      return has(verbs, cell.verb())
          && (cell.isPath() ? groups.isEmpty() : has(groups, cell.group()))
          && resources.stream().anyMatch(resource -> matches(resource, cell));
    }

    private static boolean has(List<String> words, String wanted) {
      return words.contains(ALL) || words.contains(wanted);
    }

    private static boolean matches(String resource, Cell cell) {
      return resource.equals(ALL)
          || resource.equals(cell.resource())
          || resource.equals("/*")
          || resource.equals(cell.resource() + "=" + cell.name())
          || (resource.startsWith("*/") && cell.resource().endsWith(resource.substring(1)));
    }
  }

  private final Map<String, List<Line>> lines = new LinkedHashMap<>();

  static PermissionTable read() throws IOException {
    PermissionTable table = new PermissionTable();
    try (InputStream text = PermissionTable.class.getResourceAsStream("rights.txt")) {
      List<Line> current = new ArrayList<>();
      for (String line : new String(text.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
        if (line.startsWith("  ")) {
          current.add(line(List.of(line.strip().split(" "))));
        } else if (!line.isEmpty() && !line.startsWith("#")) {
          current = new ArrayList<>();
          table.lines.put(line, current);
        }
      }
    }
    return table;
  }

  private static Line line(List<String> words) {
    List<String> verbs =
        words.getFirst().chars().allMatch(letter -> LETTERS.containsKey((char) letter))
            ? words.getFirst().chars().mapToObj(letter -> LETTERS.get((char) letter)).toList()
            : List.of(words.getFirst());
    if (words.get(1).startsWith("/")) {
      return new Line(verbs, List.of(), words.subList(1, words.size()));
    }
    List<String> groups =
        Stream.of(words.get(1).split(",")).map(group -> group.equals("core") ? "" : group).toList();
    return new Line(verbs, groups, words.subList(2, words.size()));
  }

  /** Returns the subjects as written in the file: a type and a name. */
  Set<String> subjects() {
    return lines.keySet();
  }

  boolean allows(String subject, Cell cell) {
    return lines.get(subject).stream().anyMatch(line -> line.allows(cell));
  }

  /**
   * Returns every verb on every resource that is served or listed in the table, plus the table's
   * non-resource URLs and special verbs.
   */
  Set<Cell> cells() {
    Set<Cell> cells = new LinkedHashSet<>();
    for (ResourceType type : ResourceCatalog.builtin().types()) {
      everyVerb(cells, type.group(), type.plural(), "");
      type.subresources()
          .forEach(part -> everyVerb(cells, type.group(), type.plural() + "/" + part.name(), ""));
    }
    for (Line line : lines.values().stream().flatMap(List::stream).toList()) {
      for (String resource : line.resources()) {
        if (resource.equals("/*")) {
          continue;
        }
        if (resource.startsWith("/")) {
          cells.add(new Cell("get", "", resource, ""));
        } else if (!line.groups().contains(ALL)) {
          line.groups().forEach(group -> named(cells, line, group, resource));
        }
      }
    }
    return cells;
  }

  private static void named(Set<Cell> cells, Line line, String group, String word) {
    int equals = word.indexOf('=');
    String resource = equals < 0 ? word : word.substring(0, equals);
    String name = equals < 0 ? "" : word.substring(equals + 1);
    String concrete = resource.equals(ALL) ? "anything" : resource;
    everyVerb(cells, group, concrete, name);
    line.verbs().stream()
        .filter(verb -> !verb.equals(ALL))
        .forEach(verb -> cells.add(new Cell(verb, group, concrete, name)));
  }

  private static void everyVerb(Set<Cell> cells, String group, String resource, String name) {
    LETTERS.values().forEach(verb -> cells.add(new Cell(verb, group, resource, name)));
  }
}
