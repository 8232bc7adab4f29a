package kontiki.kvstore.server;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A metrics page in the Prometheus text format, parsed. */
record ParsedMetrics(Map<String, Family> families, Map<String, Double> values) {
  private static final Pattern LABEL = Pattern.compile("([a-zA-Z_]+)=\"([^\"]*)\"");

  /**
   * A metric family.
   *
   * @param labels the sorted label names
   * @param bounds the bucket bounds of a histogram
   */
  record Family(String type, Set<String> labels, Set<String> bounds) {}

  static ParsedMetrics parse(String page) {
    ParsedMetrics read = new ParsedMetrics(new TreeMap<>(), new TreeMap<>());
    String name = "";
    for (String line : page.lines().toList()) {
      if (line.startsWith("# TYPE ")) {
        String[] words = line.split(" ", -1);
        name = words[2];
        if (read.families.put(name, new Family(words[3], new TreeSet<>(), new TreeSet<>()))
            != null) {
          throw new AssertionError(name + " appears twice");
        }
      } else if (!line.startsWith("#")) {
        read.sample(name, line);
      }
    }
    return read;
  }

  private void sample(String name, String line) {
    if (name.isEmpty() || !line.startsWith(name)) {
      throw new AssertionError("a sample without a type: " + line);
    }
    int value = line.lastIndexOf(' ');
    values.put(line.substring(0, value), Double.valueOf(line.substring(value + 1)));
    Family family = families.get(name);
    Matcher labels = LABEL.matcher(line);
    while (labels.find()) {
      if (labels.group(1).equals("le")) {
        family.bounds.add(labels.group(2));
      } else {
        family.labels.add(labels.group(1));
      }
    }
  }

  /** Returns the value of a sample without labels. */
  double value(String sample) {
    Double value = values.get(sample);
    if (value == null) {
      throw new AssertionError("no " + sample);
    }
    return value;
  }
}
