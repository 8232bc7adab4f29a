package kontiki.chaos.report;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kontiki.chaos.checker.CheckerVerdict;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Stores the verdicts of a run as JSON Lines next to its history, so that the report can be
 * regenerated without checking again.
 */
public final class VerdictFile {
  /** The number of evidence lines saved per verdict. */
  static final int MAX_EVIDENCE = 200;

  private static final JsonFactory JSON = new JsonFactory();

  private VerdictFile() {}

  /** Writes the verdicts, replacing any existing file. */
  public static void write(Path file, List<CheckerVerdict> verdicts) throws IOException {
    Files.write(file, verdicts.stream().map(VerdictFile::print).toList());
  }

  private static String print(CheckerVerdict verdict) {
    var text = new StringWriter();
    try (var json = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      json.writeStartObject();
      json.writeStringProperty(
          "verdict",
          switch (verdict) {
            case CheckerVerdict.Valid _ -> "valid";
            case CheckerVerdict.Undecided _ -> "undecided";
            case CheckerVerdict.Invalid _ -> "invalid";
          });
      json.writeStringProperty("checker", verdict.checker());
      json.writeStringProperty("summary", verdict.summary());
      if (verdict instanceof CheckerVerdict.Invalid invalid) {
        json.writeArrayPropertyStart("evidence");
        invalid.evidence().stream().limit(MAX_EVIDENCE).forEach(json::writeString);
        json.writeEndArray();
      }
      json.writeEndObject();
    }
    return text.toString();
  }

  /** Throws IllegalArgumentException with the line number if a line is not a valid verdict. */
  public static List<CheckerVerdict> read(Path file) throws IOException {
    var verdicts = new ArrayList<CheckerVerdict>();
    for (String line : Files.readAllLines(file)) {
      try {
        verdicts.add(parse(line));
      } catch (IllegalArgumentException | JacksonException e) {
        throw new IllegalArgumentException(
            file + ":" + (verdicts.size() + 1) + ": invalid verdict: " + e.getMessage(), e);
      }
    }
    return verdicts;
  }

  private static CheckerVerdict parse(String line) {
    String verdict = "";
    String checker = "";
    String summary = "";
    var evidence = new ArrayList<String>();
    try (var json = JSON.createParser(ObjectReadContext.empty(), line)) {
      json.nextToken();
      while (json.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = json.currentName();
        json.nextToken();
        switch (name) {
          case "verdict" -> verdict = json.getString();
          case "checker" -> checker = json.getString();
          case "summary" -> summary = json.getString();
          case "evidence" -> {
            while (json.nextToken() == JsonToken.VALUE_STRING) {
              evidence.add(json.getString());
            }
          }
          default -> json.skipChildren();
        }
      }
    }
    return switch (verdict) {
      case "valid" -> new CheckerVerdict.Valid(checker, summary);
      case "undecided" -> new CheckerVerdict.Undecided(checker, summary);
      case "invalid" -> new CheckerVerdict.Invalid(checker, summary, List.copyOf(evidence));
      default -> throw new IllegalArgumentException("unknown verdict \"" + verdict + "\"");
    };
  }
}
