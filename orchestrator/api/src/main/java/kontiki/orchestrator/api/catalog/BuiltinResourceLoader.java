package kontiki.orchestrator.api.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import kontiki.base.files.ClassPathText;

/** Loads the table of built-in resources from the class path resource {@code resources.tsv}. */
final class BuiltinResourceLoader {
  private static final String STANDARD_VERBS =
      "create delete deletecollection get list patch update watch";
  private static final String SUBRESOURCE_VERBS = "get patch update";

  private BuiltinResourceLoader() {}

  static List<ResourceType> read() {
    List<ResourceType> types = new ArrayList<>();
    for (String line : ClassPathText.lines(BuiltinResourceLoader.class, "resources.tsv")) {
      if (!line.isBlank() && !line.startsWith("#")) {
        types.add(parseType(line.split("\t", -1)));
      }
    }
    return types;
  }

  /** Columns: group, version, plural, kind, scope, short names, categories, verbs, subresources. */
  private static ResourceType parseType(String[] cells) {
    if (cells.length != 9) {
      throw new IllegalStateException("resources.tsv: expected 9 columns for resource " + cells[2]);
    }
    String kind = cells[3];
    List<Subresource> subresources = new ArrayList<>();
    for (String part : splitCell(cells[8], ";")) {
      subresources.add(parseSubresource(part.split("\\|", -1), cells[0], cells[1], kind));
    }
    return new ResourceType(
        cells[0],
        cells[1],
        kind,
        cells[2],
        kind.toLowerCase(Locale.ROOT),
        splitCell(cells[5], " "),
        cells[4].equals("namespaced"),
        splitCell(cells[7].isEmpty() ? STANDARD_VERBS : cells[7], " "),
        splitCell(cells[6], " "),
        subresources,
        null);
  }

  /** Parses {@code name}, {@code name|verbs} or {@code name|verbs|apiVersion|kind}. */
  private static Subresource parseSubresource(
      String[] parts, String group, String version, String parentKind) {
    String verbs = parts.length > 1 && !parts[1].isEmpty() ? parts[1] : SUBRESOURCE_VERBS;
    GroupVersion groupVersion =
        parts.length > 3 ? GroupVersion.parse(parts[2]) : new GroupVersion(group, version);
    String kind = parts.length > 3 ? parts[3] : parentKind;
    return new Subresource(
        parts[0], groupVersion.group(), groupVersion.version(), kind, splitCell(verbs, " "));
  }

  private static List<String> splitCell(String cell, String separator) {
    return cell.isEmpty() ? List.of() : List.of(cell.split(separator));
  }
}
