package kontiki.node.kubelet.settings;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.base.files.ClassPathText;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A kubelet flag, a KubeletConfiguration field, or a pair of them: a row of kubelet-settings.txt,
 * whose header explains the columns. An absent column is empty.
 *
 * @param field a path such as {@code memorySwap.swapBehavior}
 * @param toleratesInvalid whether an invalid value in a file causes only a warning
 * @param zeroIsDefault whether a zero or empty value in a file selects the default
 */
public record KubeletSetting(
    Group group,
    String flag,
    String field,
    String label,
    List<String> values,
    String description,
    boolean toleratesInvalid,
    boolean zeroIsDefault) {
  private static final Set<String> NUMBER_LABELS =
      Set.of("COUNT", "NUMBER", "PERCENT", "PORT", "SECONDS");

  /** All rows, in the order of the file. */
  public static final List<KubeletSetting> ALL = readTable();

  public enum Status {
    IMPLEMENTED,
    IGNORED,
    REFUSED
  }

  /** A heading of the table. Its text is a topic, or the reason why its rows have no effect. */
  public record Group(Status status, String text) {}

  private static List<KubeletSetting> readTable() {
    List<KubeletSetting> rows = new ArrayList<>();
    Group group = null;
    for (String line : ClassPathText.lines(KubeletSetting.class, "kubelet-settings.txt")) {
      if (line.startsWith(" ")) {
        rows.add(row(Objects.requireNonNull(group), line.strip()));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        String[] heading = line.split(" \\| ", 2);
        group = new Group(Status.valueOf(heading[0].toUpperCase(Locale.ROOT)), heading[1]);
      }
    }
    return List.copyOf(rows);
  }

  private static KubeletSetting row(Group group, String line) {
    String[] columns = Arrays.copyOf(line.split(" ", 5), 5);
    Arrays.setAll(columns, i -> columns[i] == null || columns[i].equals("-") ? "" : columns[i]);
    boolean zeroIsDefault = columns[3].startsWith("0=");
    String values = columns[3].substring(zeroIsDefault ? 2 : 0);
    return new KubeletSetting(
        group,
        columns[0],
        columns[1].replace("?", ""),
        columns[2],
        values.isEmpty() ? List.of() : List.of(values.split("\\|")),
        columns[4],
        columns[1].endsWith("?"),
        zeroIsDefault);
  }

  static Optional<KubeletSetting> ofField(String path) {
    return ALL.stream().filter(row -> !path.isEmpty() && row.field.equals(path)).findFirst();
  }

  public boolean isImplemented() {
    return group.status == Status.IMPLEMENTED;
  }

  public boolean isBoolean() {
    return label.equals("BOOL");
  }

  /** Returns whether the flag takes a comma-separated list, which repeating the flag extends. */
  boolean isList() {
    return label.endsWith(",...");
  }

  /** Returns the name of the value in {@link ConfigFields}: the field, or else the flag. */
  String key() {
    return field.isEmpty() ? flag : field;
  }

  /**
   * Converts the text of the flag to the value that a file would have.
   *
   * @throws IllegalArgumentException if the text does not have the form of the label
   */
  Object parse(String text) {
    if (isBoolean()) {
      return Boolean.valueOf(text);
    }
    if (NUMBER_LABELS.contains(label)) {
      if (!text.matches("-?\\d{1,18}")) {
        throw new IllegalArgumentException(key() + ": must be a number, got \"" + text + "\"");
      }
      return Long.valueOf(text);
    }
    if (!isList()) {
      return text;
    }
    List<String> items =
        Stream.of(text.split(",")).map(String::strip).filter(item -> !item.isEmpty()).toList();
    if (label.startsWith("TAINT")) {
      return JsonArray.copyOf(items.stream().map(RegistrationSettings::parseTaint).toList());
    }
    String separator = label.contains("<") ? "<" : "=";
    return label.contains(separator) ? pairs(items, separator) : JsonArray.copyOf(items);
  }

  private JsonObject pairs(List<String> items, String separator) {
    JsonObject pairs = new JsonObject();
    for (String item : items) {
      String[] parts = item.split(separator, 2);
      if (parts.length < 2) {
        throw new IllegalArgumentException(
            flag + ": expected NAME" + separator + "VALUE, got \"" + item + "\"");
      }
      pairs.put(parts[0], parts[1]);
    }
    return pairs;
  }
}
