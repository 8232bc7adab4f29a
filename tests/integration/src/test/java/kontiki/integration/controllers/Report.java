package kontiki.integration.controllers;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The text form of stories with their differences. Each story follows a line "== NAME". */
final class Report {
  /** A key can contain ": " too, but only if its values are this simple. */
  private static final Pattern DIFFERENCE =
      Pattern.compile(
          "(?m)^  after step (\\d+): (.*(?=: (?:seen|-|\\d+) \\| (?:seen|-|\\d+)$)|.*?): (.*?) \\|"
              + " (.*)$");

  private Report() {}

  static String format(Map<Story, List<Difference>> found) {
    var text = new StringBuilder();
    found.forEach((story, differences) -> {
      text.append("== %s\n%s\n".formatted(story.name(), story.until(differences.getLast().step())));
      differences.forEach(one -> text.append("  after step %d: %s\n".formatted(one.step(), one)));
    });
    return text.toString();
  }

  /** Also reads one story without a name. */
  static Map<Story, List<Difference>> parse(String text) {
    Map<Story, List<Difference>> found = new LinkedHashMap<>();
    for (String part :
        (text.startsWith("== ") ? text : "== story\n" + text).split("(?m)^== ", -1)) {
      if (!part.isBlank()) {
        String[] nameAndSteps = DIFFERENCE.matcher(part).replaceAll("").split("\n", 2);
        List<Difference> differences = new ArrayList<>();
        DIFFERENCE
            .matcher(part)
            .results()
            .map(one ->
                new Difference(
                    Integer.parseInt(one.group(1)), one.group(2), one.group(3), one.group(4)))
            .forEach(differences::add);
        found.put(Story.parse(nameAndSteps[0], nameAndSteps[1]), differences);
      }
    }
    return found;
  }
}
