package kontiki.chaos.report;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * One history line as generic string fields, so that a report can show the operations of any
 * workload.
 *
 * @param number the line number, starting at 1
 * @param fields in their original order, each truncated to {@value #MAX_TEXT} characters; lists and
 *     objects are kept as JSON
 */
record RecordedLine(long number, Map<String, String> fields) {
  static final int MAX_TEXT = 300;

  private static final JsonFactory JSON = new JsonFactory();

  /**
   * Streams the lines of a file, holding one in memory at a time. Ignores a truncated last line,
   * which a killed writer can leave.
   *
   * @throws IllegalArgumentException if a line is not a JSON object, with its line number
   */
  static void forEach(Path file, Consumer<RecordedLine> reader) throws IOException {
    try (var lines = Files.newBufferedReader(file)) {
      long number = 1;
      String next = lines.readLine();
      while (next != null) {
        String line = next;
        next = lines.readLine();
        try {
          reader.accept(parse(number, line));
        } catch (JacksonException e) {
          if (next != null) {
            throw new IllegalArgumentException(
                file + ":" + number + ": not JSON: " + e.getOriginalMessage(), e);
          }
        }
        number++;
      }
    }
  }

  private static RecordedLine parse(long number, String line) {
    var fields = new LinkedHashMap<String, String>();
    try (var json = JSON.createParser(ObjectReadContext.empty(), line)) {
      json.nextToken();
      while (json.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = json.currentName();
        json.nextToken();
        fields.put(name, HtmlWriter.shorten(value(json), MAX_TEXT));
      }
    }
    return new RecordedLine(number, fields);
  }

  private static String value(JsonParser json) {
    if (!json.currentToken().isStructStart()) {
      return json.getString();
    }
    var text = new StringWriter();
    try (var copy = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      copy.copyCurrentStructure(json);
    }
    return text.toString();
  }

  /** Returns a field's text, or an empty string if the field is missing. */
  String text(String name) {
    return fields.getOrDefault(name, "");
  }

  /** Returns a field's integer value, or 0 if it has none. */
  long number(String name) {
    String text = text(name);
    return text.matches("-?\\d{1,18}") ? Long.parseLong(text) : 0;
  }

  /** Returns the nanoseconds since the start of the run. */
  long nanos() {
    return number("nanos");
  }

  String type() {
    return text("type");
  }
}
